"""Shows the samples of the soak test. Each list of names has the processes, beginning with the survivor."""
import math
from statistics import mean, median

FIGURES = {'rate': ('Transactions and reads a second', '{:,.0f}/s'),
           'p99': ('Their p99, in ms', 'p99 {:,.0f} ms'),
           'heap': ('Live heap, in MB', 'live heap {:,.1f} MB'),
           'resident': ('Resident memory, in MB', 'resident {:,} MB'),
           'threads': ('Threads', '{} threads'),
           'descriptors': ('File descriptors', '{} descriptors'),
           'disk': ('Disk (data directory or tables), in MB', 'disk {:,.0f} MB')}
COLORS = '#0b5cad', '#e69f00', '#5fb89a'
WIDTH, LEFT, RIGHT, TOP, PANEL, GAP = 900, 60, 850, 160, 90, 40


def value(row, figure, name):
    """The figure of a process, or of the whole set-up if the name is None."""
    return row.get(f'{figure} {name}') if name else row.get(figure, row.get(f'{figure} tables'))


def curve(rows, figure, name):
    return [(row['seconds'], found) for row in rows if (found := value(row, figure, name)) is not None]


def main_curve(rows, figure, names):
    return curve(rows, figure, None) or curve(rows, figure, names[0])


def progress(row, names):
    parts = [form.format(found) for figure, (_, form) in FIGURES.items()
             for _, found in main_curve([row], figure, names)]
    return (f"{row['seconds'] // 60:3}:{row['seconds'] % 60:02}  {', '.join(parts)}, {row['cores']:.2f} cores, "
            f"{row['errors']} errors" + (f"\n        fault: {row['fault']}" if 'fault' in row else ''))


def levels(rows, names):
    """A table of the second half. It compares means, except where the samples during faults would decide them."""
    end = rows[-1]['seconds']
    yield f'| Second half, with {names[0]} | Range | Third quarter | Fourth quarter | Change | Within a tenth |'
    yield '|---' * 6 + '|'
    for figure, (title, _) in FIGURES.items():
        third, fourth = ([found for at, found in main_curve(rows, figure, names) if math.ceil(4 * at / end) == quarter]
                         for quarter in (3, 4))
        average = median if figure in ('rate', 'p99') else mean
        if third and fourth and average(third):
            change = average(fourth) / average(third) - 1
            yield (f'| {title} | {min(third + fourth):,.0f} to {max(third + fourth):,.0f} | {average(third):,.1f} | '
                   f"{average(fourth):,.1f} | {change:+.1%} | {'yes' if abs(change) <= 0.1 else 'NO'} |")
        else:
            yield f'| {title} | too few samples | | | | |'


def ticks(highest, steps):
    """Round numbers from 0 to at least the highest one, in at most so many steps."""
    step = next(step for power in range(12) for digit in (1, 2, 5) if (step := digit * 10 ** power) * steps >= highest)
    return range(0, max(1, math.ceil(highest / step)) * step + 1, step)


def text(x, y, content, attributes=''):
    return f'<text x="{x:.0f}" y="{y:.0f}" {attributes}>{content}</text>'


def line(points, color, attributes=''):
    coordinates = ' '.join(f'{x:.1f},{y:.1f}' for x, y in points)
    return f'<polyline points="{coordinates}" fill="none" stroke="{color}" {attributes}/>'


def panel(figure, top, x, rows, names):
    curves = [(name, color, curve(rows, figure, name)) for name, color in [(None, '#333'), *zip(names, COLORS)]]
    highest = max([2, *(found for _, _, points in curves for _, found in points)])
    if figure == 'p99':
        marks = [10 ** power for power in range(math.ceil(math.log10(highest)) + 1)]
    else:
        marks = ticks(highest, 4)

    def y(found):
        return top + PANEL * (1 - (math.log(max(found, 1), marks[-1]) if figure == 'p99' else found / marks[-1]))

    yield text(LEFT, top - 9, FIGURES[figure][0], 'font-weight="bold"')
    for mark in marks:
        yield line([(LEFT, y(mark)), (RIGHT, y(mark))], '#e2e2e2')
        yield text(LEFT - 6, y(mark) + 4, f'{mark:,}', 'text-anchor="end"')
    for at, _ in curve(rows, 'fault', None):
        yield line([(x(at), top), (x(at), top + PANEL)], '#d99', 'stroke-dasharray="3"')
    for name, color, points in reversed(curves):
        if points:
            yield line([(x(at), y(found)) for at, found in points], color,
                       f'stroke-width="{2.2 if name == names[0] else 1.2}" stroke-linejoin="round"')


def plot(title, rows, names):
    """An SVG image with a panel for each figure."""
    end, bottom = rows[-1]['seconds'], TOP + len(FIGURES) * (PANEL + GAP) - GAP

    def x(seconds):
        return LEFT + (RIGHT - LEFT) * seconds / end

    parts = [text(LEFT, 26, title, 'font-size="16" font-weight="bold"')]
    for left, name, color in zip(range(LEFT, RIGHT, 180), names, COLORS):
        parts += [line([(left, 44), (left + 20, 44)], color, 'stroke-width="3"'),
                  text(left + 26, 48, f'{name}, never restarted' if name == names[0] else name)]
    parts += [text(0, 0, fault, f'fill="#a33" transform="translate({x(at):.0f} {TOP - 26}) rotate(-50)"')
              for at, fault in curve(rows, 'fault', None)]
    for number, figure in enumerate(FIGURES):
        parts += panel(figure, TOP + number * (PANEL + GAP), x, rows, names)
    parts += [text(x(60 * minute), bottom + 20, f'{minute} min', 'text-anchor="middle"')
              for minute in ticks(end / 60, 10) if 60 * minute <= end]
    return '\n'.join([f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {bottom + 36}" '
                      'font-family="sans-serif" font-size="12" fill="#222">',
                      '<rect width="100%" height="100%" fill="white"/>', *parts, '</svg>\n'])
