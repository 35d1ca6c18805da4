#!/usr/bin/env python3
"""Writes the tables and the plot of docs/reference/comparison.md from its CSV file. Needs matplotlib.

The arguments are CSV files of "run", whose rows first replace those in that file."""
import csv
import re
import sys
from collections import defaultdict
from pathlib import Path
from statistics import median

from matplotlib import pyplot

DOCS = Path(__file__).resolve().parents[3] / 'docs'
ROWS = {'create': 'New session', 'read': 'Session request right after another',
        'click': 'Session request after a minute', 'change': 'Session request that changes',
        'visitor': 'Requests of one visitor', 'lock': 'Lock and unlock', 'update': 'Contended update',
        'combined': 'Combined update', 'count': 'Hot counter', 'limit': 'Rate limit, one bucket',
        'limits': 'Rate limit, 1,000 buckets', 'plain': 'Hit in the default cache', 'near': 'Near cache hit',
        'caffeine': 'Caffeine hit', 'invalidation': 'Delay of invalidation', 'kill': 'Kill'}
PAIRS = {'Three nodes': ('three_kv', 'three_redis_synced'), 'One node': ('kv', 'redis_synced'),
         'External server': ('kv_external', 'redis_synced')}
TABLES = {'Three nodes': {'three_kv': 'KV Server', 'three_redis_synced': 'Redis, WAITAOF'},
          'One node': {'kv': 'KV Server', 'kv_external': 'KV Server, external', 'redis_synced': 'Redis, synced'},
          'One node, weaker guarantees':
              {'kv_memory': 'KV Server, in memory', 'redis': 'Redis, defaults', 'hazelcast': 'Hazelcast'},
          'Three nodes, weaker guarantees': {'three_redis': 'Redis, defaults', 'three_hazelcast': 'Hazelcast'},
          'Three instances and PostgreSQL': {'database_kv': 'KV Server', 'database_jdbc': 'JDBC'},
          'Three instances and PostgreSQL, 2 ms away': {'distant_kv': 'KV Server', 'distant_jdbc': 'JDBC'}}
COLORS = {'ahead': '#1f6feb', 'unclear': '#888888', 'behind': '#d1600a'}


def merge(old, new):
    """Only the cells of a row that ran in turn can be compared, so all of them are replaced in its table."""
    def place(line):
        set_up, row = line.split(',')[:2]
        return next(table for table, set_ups in TABLES.items() if set_up.removesuffix('_base') in set_ups), row

    measured = {place(line) for line in new}
    return [line for line in old if place(line) not in measured] + new


def read(records):
    """Returns the runs by set-up, row and metric. Later lines replace earlier ones."""
    results = defaultdict(lambda: defaultdict(dict))
    for set_up, row, metric, *runs in csv.reader(records):
        results[set_up][row][metric] = [int(run) for run in runs if run]
    return results


def digits(number, count):
    return f'{float(f"{number:.{count}g}"):,.12g}'


def time(runs):
    nanos = median(runs)
    unit = min(3, (len(str(nanos)) - 1) // 3)
    return f'{digits(nanos / 1000 ** unit, 2)} {("ns", "µs", "ms", "s")[unit]}'


def rate(cell):
    return digits(median(cell['rate']), 3) + '/s' + ('' if cell['warm'][0] else ' †')


def ratio(ours, redis):
    return median(ours['rate']) / median(redis['rate'])


def verdict(ours, redis):
    if min(ours['rate']) > max(redis['rate']):
        return 'ahead'
    return 'behind' if max(ours['rate']) < min(redis['rate']) else 'unclear'


def pairs(results):
    return [(group, title, results[ours][row], results[redis][row])
            for group, (ours, redis) in PAIRS.items() for row, title in ROWS.items()
            if row != 'caffeine' and 'rate' in results[ours][row] and 'rate' in results[redis][row]]


def table(header, rows):
    return '\n'.join('| ' + ' | '.join(row) + ' |' for row in [header, ['---'] * len(header), *rows])


def summary(results):
    rows, previous = [], None
    for group, title, ours, redis in pairs(results):
        rows.append([f'**{group}**' if group != previous else '', title, rate(ours), rate(redis),
                     digits(ratio(ours, redis), 2), verdict(ours, redis).replace('behind', '**behind**')])
        previous = group
    return table(['', '', 'KV Server', 'Redis', 'Ratio', ''], rows)


def losses(results):
    return table(['', '', 'Ratio of the rates', 'p99 of KV Server', 'p99 of Redis'],
                 [[group, title, digits(ratio(ours, redis), 2), time(ours['p99_nanos']), time(redis['p99_nanos'])]
                  for group, title, ours, redis in pairs(results)
                  if verdict(ours, redis) == 'behind' or min(ours['p99_nanos']) > max(redis['p99_nanos'])])


def written(cell):
    """What an operation adds to the store and its log, as far as that was measured."""
    units = {'revisions_per_1000': 'writes', 'entries_per_1000': 'entries', 'bytes_per_1000': 'bytes'}
    return ', '.join(f'{digits(median(cell[metric]) / 1000, 2)} {unit}'
                     for metric, unit in units.items() if metric in cell)


def lines(cell):
    if 'error' in cell:
        yield '**failed**'
    elif 'rate' in cell:
        yield f'**{rate(cell)}**'
        yield f'{digits(min(cell["rate"]), 3)} to {digits(max(cell["rate"]), 3)}'
        yield f'p99 {time(cell["p99_nanos"])}, CPU {time(cell["cpu_nanos"])}'
        if written(cell):
            yield written(cell)
        if 'slowest_percent' in cell:
            yield f'slowest instance {min(cell["slowest_percent"])} %'
        if cell['failures'][0]:
            yield f'**{cell["failures"][0]:,} failed**'
    elif 'median_nanos' in cell:
        yield f'{time(cell["median_nanos"])}, p99 {time(cell["p99_nanos"])}'
    elif 'writes' in cell:
        yield f'lost writes: {cell["lost_writes"][0]:,} of {cell["writes"][0]:,}'
        yield f'stale reads: {cell["stale_reads"][0]:,}'
        yield f'time without writes: {time(cell["outage_nanos"])}'
        yield f'use of an evicted entry: {time(cell["evicted_nanos"])}'


def details(results):
    sections = []
    for heading, set_ups in TABLES.items():
        columns = {title + label: results[name + suffix] for name, title in set_ups.items()
                   for suffix, label in (('', ''), ('_base', ', base')) if any(results[name + suffix].values())}
        rows = [[title] + ['<br>'.join(lines(column[row])) or '-' for column in columns.values()]
                for row, title in ROWS.items() if any(column[row] for column in columns.values())]
        if rows:
            sections.append(f'### {heading}\n\n' + table(['', *columns], rows))
    return '\n\n'.join(sections)


def draw(results, file):
    pyplot.rcParams.update({'svg.fonttype': 'none', 'svg.hashsalt': 'comparison', 'font.sans-serif': ['DejaVu Sans']})
    titles = [title for title in ROWS.values() if any(pair[1] == title for pair in pairs(results))]
    figure, plots = pyplot.subplots(1, len(PAIRS), figsize=(11, 4.4), sharex=True, sharey=True, layout='constrained')
    plots = dict(zip(PAIRS, plots))
    for group, title, ours, redis in pairs(results):
        plot, y, value = plots[group], titles.index(title), ratio(ours, redis)
        low, high = min(ours['rate']) / max(redis['rate']), max(ours['rate']) / min(redis['rate'])
        plot.barh(y, value - 1, left=1, height=0.6, color=COLORS[verdict(ours, redis)])
        plot.hlines(y, low, high, color='black', linewidth=1)
        label = digits(value, 2) + ('×' if ours['warm'][0] and redis['warm'][0] else '× †')
        plot.text(0.92 if value > 1 else 1.08, y, label, va='center', ha='right' if value > 1 else 'left',
                  bbox={'facecolor': 'white', 'linewidth': 0, 'pad': 0})
    for group, plot in plots.items():
        plot.set(title=group, xscale='log', xlim=(0.1, 10), ylim=(len(titles) - 0.5, -0.5))
        plot.set_xticks([0.1, 0.2, 0.5, 1, 2, 5, 10], ['0.1', '0.2', '0.5', '1', '2', '5', '≥10'])
        plot.set_yticks(range(len(titles)), titles)
        plot.minorticks_off()
        plot.axvline(1, color='black', linewidth=1)
    figure.supxlabel('Rate of KV Server divided by that of Redis. Lines span the runs.')
    figure.savefig(file, metadata={'Date': None, 'Creator': None})


def main():
    stored = DOCS / 'reference/comparison.csv'
    header, *records = stored.read_text().splitlines()
    for file in sys.argv[1:]:
        records = merge(records, Path(file).read_text().splitlines()[1:])
    records = [line for line in records if line.split(',')[1] in ROWS]
    stored.write_text('\n'.join([header, *records, '']))
    results = read(records)
    page = DOCS / 'reference/comparison.md'
    text = page.read_text(encoding='utf-8')
    for part in summary, losses, details:
        text = re.sub(f'(?s)(?<=<!-- report.py: {part.__name__} -->).*?(?=<!-- end -->)',
                      f'\n\n{part(results)}\n\n', text)
    page.write_text(text, encoding='utf-8')
    draw(results, DOCS / 'images' / 'comparison.svg')


if __name__ == '__main__':
    main()
