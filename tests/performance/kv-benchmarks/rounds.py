"""Measures the processor time that servers spend on a load."""
import sys
import time
from contextlib import suppress
from pathlib import Path

from common import cpu_seconds


class Side:
    """A load on a server, and all processes that work for it."""

    def __init__(self, load, server, processes, database=None):
        self.load, self.server, self.processes, self.database = load, server, processes, database

    def cpu_seconds(self):
        return sum(map(cpu_seconds, self.processes)) + (self.database.cpu_seconds() if self.database else 0)

    def compiler_seconds(self):
        """The processor time of each thread of a JIT compiler."""
        times = {}
        for process in self.processes:
            for thread in Path(f'/proc/{process.pid}/task').iterdir():
                with suppress(OSError):  # it has ended
                    if ' CompilerThre' in (thread / 'comm').read_text():
                        times[thread] = int((thread / 'schedstat').read_text().split()[0]) / 1e9
        return times

    def compiled_since(self, before):
        return sum(now - before.get(thread, 0) for thread, now in self.compiler_seconds().items())

    def await_idle(self):
        """Work that a run has left behind counts for that run, and must not slow the other side."""
        for _ in range(100):
            before, compilers = self.cpu_seconds(), self.compiler_seconds()
            time.sleep(0.05)
            if self.cpu_seconds() - before - self.compiled_since(compilers) < 0.012:
                return

    def run(self, seconds):
        """The rate, p99 and processor time of an operation in seconds, and the share of the compilers."""
        cpu, compilers = self.cpu_seconds(), self.compiler_seconds()
        count, rate, p99 = self.load.run(self.server, seconds)
        self.await_idle()
        share = self.compiled_since(compilers) / len(self.processes) / seconds
        print(f'  {rate:,.0f}/s, p99 {p99:.1f} ms, compilers {share:.0%}', file=sys.stderr)
        return rate, p99 / 1000, (self.cpu_seconds() - cpu) / count, share
