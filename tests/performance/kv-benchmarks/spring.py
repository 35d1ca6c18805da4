"""The Spring features in the benchmark "width". The module kv-comparison measures them."""
import subprocess
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from statistics import median

from common import ROOT, WARM

# The names of the constants of Row.
NAMES = {'CHANGE': 'session request that changes', 'CLICK': 'session request that reads',
         'LOGIN': 'form, login and logout', 'PUT': 'typed put', 'SPREAD_UPDATE': 'typed update',
         'COUNT': 'one counter', 'LIMITS': 'rate limit', 'LOCKED': '@KvLocked',
         'LOCKED_BESIDE_CACHE': '@KvLocked beside a cache', 'MANY_LOCKS': '200 locks in one call',
         'HIT': 'local cache hit', 'HIT_IN_TRANSACTION': 'local cache hit in a transaction',
         'MISS': 'shared cache miss', 'CACHE_PUT': 'transaction with a shared cache put',
         'REQUEST_LOCK': 'lock of a web request', 'LISTENED_LOGIN': 'form, login and logout', 'JOB_TURN': 'turn'}


@dataclass(frozen=True)
class SpringRow:
    """An operation with the callers in each instance. Without a peer, it has that of its pair."""

    name: str
    cell: str
    peer: str


@dataclass(frozen=True)
class SpringPair:
    """The set-ups are constants of SetUp, with ours first."""

    name: str
    peer: str
    set_ups: tuple[str, str]
    instances: int
    rows: list[SpringRow]


@dataclass(frozen=True)
class Runs:
    """The processor time of an operation in each run, and the reasons to doubt it."""

    seconds: list[float]
    notes: list[str]


def rows(constants: str, *callers: int, peer: str = '') -> list[SpringRow]:
    return [SpringRow(f'{NAMES[row]}, {count} caller{"s" if count > 1 else ""}', f'{row}/{count}', peer)
            for row in constants.split() for count in callers]


def runs(metrics: dict[str, list[int]]) -> Runs:
    notes = ['is not warm'] if median(metrics['compiler_percent']) > 100 * WARM else []
    if failures := metrics['failures'][0]:
        notes.append(f'has {failures:,} failed calls')
    return Runs([nanos / 1e9 for nanos in metrics['cpu_nanos']], notes)


def spring_cells(set_ups: Sequence[str], cells: Sequence[str], seconds: float,
                 limit: float) -> Iterator[tuple[str, list[Runs]]]:
    """Yields each cell as soon as all set-ups have measured it. All cells together take about the limit at most."""
    command = ['java', '-Xmx64m', '-XX:TieredStopAtLevel=1', '-cp', 'target/classes:target/lib/*',
               'dev.kvserver.comparison.Comparison', str(round(1000 * seconds)), str(round(limit)),
               *(f'{set_up}/{cell}' for cell in cells for set_up in set_ups)]
    metrics: dict[str, dict[str, list[int]]] = defaultdict(dict)
    with subprocess.Popen(command, cwd=ROOT / 'tests/performance/kv-comparison', stdout=subprocess.PIPE,
                          text=True) as driver:
        for _, name, metric, *values in (line.split() for line in driver.stdout or () if line.startswith('= ')):
            metrics[name][metric] = [int(value) for value in values]
            cell = name.partition('/')[2]
            sides = [metrics[f'{set_up}/{cell}'] for set_up in set_ups]
            if all('warm' in side for side in sides):  # the last metric of a cell
                yield cell, [runs(side) for side in sides]
    if driver.returncode:
        raise subprocess.CalledProcessError(driver.returncode, command)


JDBC = "Spring's JDBC modules"
SPRING_PAIRS = [
    SpringPair('Spring on one node', 'Redis', ('KV', 'REDIS'), 1,
               [*rows('CHANGE CLICK LIMITS LOCKED REQUEST_LOCK MISS CACHE_PUT', 8, 1), *rows('COUNT', 32, 8, 1),
                *rows('HIT HIT_IN_TRANSACTION', 1, peer='Caffeine')]),
    SpringPair('Sessions with a listener', 'Redis', ('LISTENERS_KV', 'LISTENERS_REDIS'), 1,
               rows('LISTENED_LOGIN', 8, 1)),
    SpringPair('Spring on PostgreSQL', JDBC, ('POSTGRES_KV', 'POSTGRES_JDBC'), 1,
               rows('CHANGE CLICK LOGIN PUT SPREAD_UPDATE LOCKED REQUEST_LOCK LOCKED_BESIDE_CACHE MANY_LOCKS', 8, 1)),
    SpringPair('A job on PostgreSQL', 'ShedLock', ('JOBS_KV', 'JOBS_JDBC'), 1, rows('JOB_TURN', 1)),
    SpringPair('Spring on PostgreSQL with three instances', JDBC, ('DATABASE_KV', 'DATABASE_JDBC'), 3,
               rows('CHANGE LOCKED', 8))]
