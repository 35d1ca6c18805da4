#!/usr/bin/env python3
"""Draws the output of "compare scale" from the standard input into docs/images. Needs matplotlib."""
import json
import sys
from itertools import accumulate

from matplotlib import pyplot

from common import ROOT

COLORS = {'etcd': '#888888', 'KV Server': '#1f6feb'}
ROWS = [json.loads(line) for line in sys.stdin]


def column(server, phase, name, factor=1):
    return [row[name] * factor for row in ROWS if row['server'] == server and row['phase'] == phase]


def growth():
    figure, plots = pyplot.subplots(2, 3, figsize=(11, 5.6), sharex=True, layout='constrained')
    for server, color in COLORS.items():
        lines = {'Seconds to load': list(accumulate(column(server, 'fill', 'seconds'))),
                 'Random gets a second': column(server, 'get', 'rate'),
                 'Memory without mapped files, GB': column(server, 'get', 'anonymous', 1 / 1024),
                 'Seconds for a snapshot': column(server, 'snapshot', 'seconds'),
                 'Seconds to restart after a kill': column(server, 'restart', 'seconds'),
                 'Lists of 500 keys a second': column(server, 'list', 'rate')}
        for plot, (title, values) in zip(plots.flat, lines.items()):
            sizes = column(server, 'fill', 'keys', 1e-6)
            plot.plot(sizes, values[:len(sizes)], 'o-', color=color, label=server)
            plot.set_title(title)
    for plot in plots.flat:
        plot.set_ylim(bottom=0)
    plots[0][0].legend()
    figure.supxlabel('Millions of keys of 1 KB')
    return figure


def churn():
    figure, (latency, size) = pyplot.subplots(2, figsize=(11, 5.6), sharex=True, layout='constrained')
    minutes = column('KV Server', 'churn', 'second', 1 / 60)
    for name in 'put', 'get':
        latency.plot(minutes, column('KV Server', 'churn', name), label=name)
    for task, color in ('compaction', 'grey'), ('snapshot', 'green'):
        latency.fill_between(minutes, 0, 1, [task in tasks for tasks in column('KV Server', 'churn', 'during')],
                             transform=latency.get_xaxis_transform(), color=color, alpha=0.15, label=task)
    for name in 'disk', 'memory':
        size.plot(minutes, column('KV Server', 'churn', name, 1 / 1024), label=name)
    latency.set(ylabel='p99 of 10 seconds, ms', yscale='log')
    size.set(ylabel='GB', xlabel='Minutes', ylim=(0, None))
    latency.legend(ncols=4)
    size.legend(ncols=2)
    return figure


for draw in growth, churn:
    draw().savefig(ROOT / 'docs' / 'images' / f'{draw.__name__}.png', dpi=90)
