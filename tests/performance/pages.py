"""Writes figures into the tables of the manual, and draws a page's plot from its tables. That needs matplotlib.

A page is the only store of its figures, so each row can be measured again alone."""
import os
import re
import subprocess
from datetime import date
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COLD = ' †'
MAX_RATIO = 16


def digits(number, count=3):
    return f'{float(f"{number:.{count}g}"):,.12g}'


def duration(seconds):
    unit, size = next((each for each in (('s', 1), ('ms', 1e-3), ('µs', 1e-6)) if seconds >= each[1]), ('ns', 1e-9))
    return f'{digits(seconds / size, 2)} {unit}'


def factor(ratio, warm=True):
    """How many times better KV Server is. A loss is bold."""
    text = digits(ratio, 2)
    return (f'**{text}×**' if text.startswith('0') else f'{text}×') + ('' if warm else COLD)


def rate_cells(ours, theirs, warm):
    """The cells of a row, from the rate, p99 and processor time of both sides. Times are in seconds."""
    return [f'{digits(ours[0])}/s', f'{digits(theirs[0])}/s', factor(ours[0] / theirs[0], warm),
            *(f'{duration(ours[i])} / {duration(theirs[i])}' for i in (1, 2))]


def version(*command):
    return re.search(r'\d+(\.\d+)*', subprocess.check_output(command, text=True))[0]


class Page:
    def __init__(self, path):
        self.file = ROOT / path

    def rows(self):
        """Yields the number of the line, the heading and the cells of each row of a table."""
        heading = None
        for number, line in enumerate(self.file.read_text(encoding='utf-8').split('\n')):
            if line.startswith('#'):
                heading = line.lstrip('# ')
            elif line.startswith('| '):
                yield number, heading, [cell.strip() for cell in line.split('|')[1:-1]]

    def set(self, heading, name, cells):
        """Replaces the row that has this name in its first cell."""
        line = '| ' + ' | '.join([name, *cells]) + ' |'
        print(f'{heading}: {line}', flush=True)
        lines = self.file.read_text(encoding='utf-8').split('\n')
        lines[{(above, row[0]): number for number, above, row in self.rows()}[heading, name]] = line
        self.file.write_text('\n'.join(lines), encoding='utf-8')

    def set_conditions(self, products, runs):
        processor = re.search(r'model name\s*: (.*)', Path('/proc/cpuinfo').read_text())
        machine = f'{len(os.sched_getaffinity(0))} cores of {processor[1] if processor else os.uname().machine}'
        for name, value in (('Date', str(date.today())), ('Machine', machine), ('Runs', runs),
                            ('Versions', f'Java {version("java", "--version")}, {products}')):
            self.set('Method', name, [value])

    def draw(self):
        """Draws a bar for each row that has a factor, and lists those that were cold."""
        from matplotlib import pyplot  # only this needs it
        groups = {}
        for _, heading, cells in self.rows():
            if len(cells) > 3 and '×' in cells[3]:
                groups.setdefault(heading, {})[cells[0]] = cells[3].replace('*', '')
                if cells[3].endswith(COLD):
                    print(f'Not warm: {heading}: {cells[0]}')
        sizes = [len(rows) for rows in groups.values()]
        pyplot.rcParams.update({'svg.hashsalt': self.file.stem})
        figure, plots = pyplot.subplots(len(groups), figsize=(9, 0.6 + 0.23 * sum(sizes) + 0.35 * len(sizes)),
                                        sharex=True, squeeze=False, layout='constrained', height_ratios=sizes)
        for plot, (heading, rows) in zip(plots.flat, groups.items()):
            draw_group(plot, heading, rows)
        plots.flat[-1].set_xlabel('← KV Server is behind          KV Server is ahead →')
        figure.savefig(ROOT / 'docs' / 'images' / f'{self.file.stem}.svg', metadata={'Date': None, 'Creator': None})


def draw_group(plot, heading, rows):
    for y, label in enumerate(rows.values()):
        ratio = float(label.partition('×')[0].replace(',', ''))
        ahead = ratio >= 1
        plot.barh(y, ratio - 1, left=1, height=0.7, color='#1f6feb' if ahead else '#d1600a')
        plot.text(0.95 if ahead else 1.05, y, label, va='center', ha='right' if ahead else 'left')
    plot.set(xscale='log', xlim=(1 / MAX_RATIO, MAX_RATIO), ylim=(len(rows) - 0.5, -0.5))
    plot.set_title(heading, loc='left', fontsize=10, fontweight='bold')
    plot.set_xticks([0.1, 0.2, 0.5, 1, 2, 5, 10], ['0.1×', '0.2×', '0.5×', 'equal', '2×', '5×', '10×'])
    plot.set_yticks(range(len(rows)), rows)
    plot.minorticks_off()
    plot.axvline(1, color='black', linewidth=1)


def set_in_summary(name, ours, etcd=None, redis=None):
    page = Page('docs/start/alternatives.md')
    page.set('Beside etcd and Redis', name,
             [digits(rate, 2) if rate else 'not measured' for rate in (ours, etcd, redis)])
