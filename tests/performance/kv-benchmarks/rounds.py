"""Warms servers up, and lets them take turns under a load."""
import statistics
import sys
import time
from contextlib import suppress
from pathlib import Path

from common import cpu_seconds, medians

# The share of a run for which the JIT compilers of a JVM may work: to end the warm-up, and in the runs that count.
QUIET, WARM = 0.05, 0.1


class Side:
    """A load on a server, and all processes that work for it."""

    def __init__(self, load, server, processes):
        self.load, self.server, self.processes = load, server, processes

    def cpu_seconds(self):
        return sum(map(cpu_seconds, self.processes))

    def compiler_seconds(self):
        """The processor time of each thread of a JIT compiler."""
        times = {}
        for process in self.processes:
            for thread in Path(f'/proc/{process.pid}/task').iterdir():
                with suppress(OSError):  # it has ended
                    if ' CompilerThre' in (thread / 'comm').read_text():
                        times[thread] = int((thread / 'schedstat').read_text().split()[0]) / 1e9
        return times

    def await_idle(self):
        """Work that a run has left behind counts for that run, and must not slow the other side."""
        for _ in range(50):
            before = self.cpu_seconds()
            time.sleep(0.1)
            if self.cpu_seconds() - before < 0.025:
                return

    def run(self, seconds):
        """The rate, p99 and processor time of an operation in seconds, and the share of the compilers."""
        cpu, compilers = self.cpu_seconds(), self.compiler_seconds()
        count, rate, p99 = self.load.run(self.server, seconds)
        self.await_idle()
        compiled = sum(now - compilers.get(thread, 0) for thread, now in self.compiler_seconds().items())
        share = compiled / len(self.processes) / seconds
        print(f'  {rate:,.0f}/s, p99 {p99:.1f} ms, compilers {share:.0%}', file=sys.stderr)
        return rate, p99 / 1000, (self.cpu_seconds() - cpu) / count, share


def take_turns(sides, given):
    """Returns the medians of each side, and whether all were warm. Further rounds replace those that were not."""
    def is_warm():
        return all(statistics.mean(run[3] for run in runs) <= WARM for runs in zip(*rounds))

    for side in sides:
        deadline = time.monotonic() + given.warm_up
        quiet_runs = 0
        while quiet_runs < (2 if side.compiler_seconds() else 1) and time.monotonic() < deadline:
            quiet_runs = quiet_runs + 1 if side.run(given.seconds)[3] <= QUIET else 0
    rounds = []
    while len(rounds) < given.rounds or (not is_warm() and time.monotonic() < deadline):
        rounds = [*rounds, [side.run(given.seconds) for side in sides]][-given.rounds:]
    return *map(medians, zip(*rounds)), is_warm()


def add_options(options):
    options.add_argument('--seconds', type=int, default=2, help='how long each run takes (2)')
    options.add_argument('--rounds', type=int, default=3, help='how often everything is measured (3)')
    options.add_argument('--warm-up', type=int, default=60, help='the most seconds that a side waits to be warm (60)')
