"""The main tables of docs/reference/performance.md, in one run. Writes them and their plot. Needs matplotlib."""
import os
import re
import subprocess
from datetime import date
from pathlib import Path

import cluster
import single
import start
from common import COMMAND, ETCD, ROOT, build_command, calls_table, output

PAGE = ROOT / 'docs' / 'reference' / 'performance.md'
PLOT = ROOT / 'docs' / 'images' / 'performance.svg'


def machine(given):
    processor = re.search(r'model name\s*: (.*)', Path('/proc/cpuinfo').read_text())
    yield '| Date | Processor | Cores | Java | etcd | Rounds |\n|---|---|---|---|---|---|'
    yield (f'| {date.today()} | {processor[1] if processor else os.uname().machine} | {len(os.sched_getaffinity(0))} '
           f'| {output(["java", "--version"]).split()[1]} | {output([ETCD, "--version"]).split()[2]} '
           f'| {given.rounds} of {given.seconds} s |')


def draw(pyplot, tables):
    pyplot.rcParams.update({'svg.hashsalt': 'performance'})
    figure, plots = pyplot.subplots(len(tables), figsize=(9, 6.5), sharex=True, layout='constrained',
                                    height_ratios=[len(rows) for rows in tables.values()])
    for plot, (title, rows) in zip(plots, tables.items()):
        ratios = [ours[0] / etcd[0] for _, etcd, ours in rows]
        bars = plot.barh([row[0] for row in rows], [min(ratio, 10) for ratio in ratios],
                         color=['#1f6feb' if ratio >= 1 else '#d1600a' for ratio in ratios])
        plot.bar_label(bars, [f'{ratio:,.1f}×' for ratio in ratios], padding=8)
        plot.axvline(1, color='black', linewidth=1)
        plot.set(title=title, xlim=(0, 12), xticks=range(11), xticklabels=[0, 'etcd', *range(2, 10), '≥10'])
        plot.invert_yaxis()
    plots[-1].set_xlabel('Rate of KV Server divided by that of etcd')
    figure.savefig(PLOT, metadata={'Date': None, 'Creator': None})


def add_options(options):
    options.add_argument('--seconds', type=int, default=2, help='how long each round takes (2)')
    options.add_argument('--rounds', type=int, default=3, help='how often everything is measured (3)')
    options.add_argument('--warm-up', type=int, default=15, help='seconds of the same calls before, in a cluster (15)')


def run(given):
    from matplotlib import pyplot  # the other subjects work without it
    given.scale = given.seconds / 10
    build_command()
    subprocess.run([COMMAND, 'prepare'], check=True)
    parts = {'machine': list(machine(given)), 'start': list(start.table(given.rounds, 200_000))}
    one = list(single.rows({'etcd': single.with_flags(ETCD), 'KV Server': single.with_flags(COMMAND)}, given))
    three = list(cluster.rows(given))
    parts.update(single=calls_table(one), cluster=calls_table(three))
    text = PAGE.read_text(encoding='utf-8')
    for name, lines in parts.items():
        table = '\n'.join(lines)
        text = re.sub(f'(?s)(?<=<!-- page.py: {name} -->).*?(?=<!-- end -->)', f'\n\n{table}\n\n', text)
    PAGE.write_text(text, encoding='utf-8')
    draw(pyplot, {'One server': one, 'Three members': three})
