"""Times each feature beside its peer, and prints the rows from the worst ratio of processor time to the best."""
import json
import re
import sys
import time
import traceback
from argparse import ArgumentParser, Namespace
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import cache
from statistics import median

from common import COMMAND, GO, WARM, build_command, build_etcd, digits, duration, factor, output, running
from extensions import EXTENSION_PAIRS
from pairs import PAIRS, Served, Start
from rows import Call, Row, Rows
from spring import SPRING_PAIRS, SpringPair, spring_cells


@dataclass(frozen=True)
class Result:
    """The processor time of an operation in each run, in seconds."""

    name: str
    peer: str
    ours: list[float]
    theirs: list[float]

    def ratio(self) -> float:
        return median(self.theirs) / median(self.ours)

    def __str__(self) -> str:
        ratios = [theirs / ours for ours, theirs in zip(self.ours, self.theirs, strict=True)]
        return (f'| {self.name} | {self.peer} | {duration(median(self.ours))} | {duration(median(self.theirs))} | '
                f'{factor(self.ratio())} | {digits(min(ratios), 2)} to {digits(max(ratios), 2)} |')


def command(call: Call, server: Served, **more: float) -> list[str]:
    flags = [f'-{name}={value}' for name, value in {**call.flags, **more, 'token': server.token}.items()]
    return [str(GO / 'bin' / call.program), *flags, call.operation, server.address]


def make(call: Call, server: Served, **more: float) -> int:
    """Returns the number of operations."""
    return int(json.loads(output(command(call, server, **more)))['count'])


@contextmanager
def kept_open(call: Call | None, servers: list[Served]) -> Iterator[None]:
    """Keeps a call open on each server. Its program prints a line when it is ready."""
    with ExitStack() as stack:
        programs = [stack.enter_context(running(command(call, server))) for server in servers] if call else []
        ready = all(program.stdout.readline() for program in programs)
        if ready:
            yield
        if not ready or any(program.poll() is not None for program in programs):
            sys.exit(f'{call} has ended')


def one_run(call: Call, server: Served, seconds: float) -> tuple[float, float]:
    """Returns the processor time of an operation without the JIT compilers, and the share that those have worked."""
    side, begin = server.side, time.monotonic()
    cpu, compilers = side.cpu_seconds(), side.compiler_seconds()
    count = make(call, server, seconds=seconds)
    side.await_idle()
    compiled = side.compiled_since(compilers)
    return (side.cpu_seconds() - cpu - compiled) / count, compiled / (time.monotonic() - begin)


def measure(row: Row, servers: list[Served], given: Namespace, first: bool) -> list[list[float]]:
    """Warms our server up, and lets both take turns. The first row of a JVM also waits for the code that all share."""
    deadline = time.monotonic() + given.warm_up * (4 if first else 1)
    while one_run(row.call, servers[0], 2 * given.seconds)[1] > WARM and time.monotonic() < deadline:
        pass
    rounds = [[one_run(row.call, server, given.seconds)[0] for server in servers] for _ in range(given.rounds)]
    return [list(runs) for runs in zip(*rounds, strict=True)]


@cache
def build_peer() -> None:
    build_etcd()


@cache
def build_servers() -> None:
    build_peer()
    build_command()
    output([COMMAND, 'prepare'])


def of_servers(name: str, peer: str, rows: list[Row], starts: list[Start], build: Callable[[], None],
               given: Namespace) -> Iterator[Result]:
    wanted = [row for row in rows if re.search(given.rows, f'{name}: {row.name}')]
    if not wanted:
        return
    build()
    with ExitStack() as stack:
        servers = [start(stack) for start in starts]
        written: list[Call] = []
        for row in wanted:
            for call in [call for call in row.data if call not in written]:
                written.append(call)
                for server in servers:
                    make(call, server)
                    server.side.await_idle()
            with kept_open(row.beside, servers):
                runs = measure(row, servers, given, row is wanted[0])
            yield Result(f'{name}: {row.name}', peer, *runs)


def of_spring(pair: SpringPair, given: Namespace) -> Iterator[Result]:
    wanted = {row.cell: row for row in pair.rows if re.search(given.rows, f'{pair.name}: {row.name}')}
    if not wanted:
        return
    limit = given.warm_up * (6 * pair.instances + 3 * len(wanted))
    for cell, sides in spring_cells(pair.set_ups, list(wanted), 2 * given.seconds, limit):
        notes = [f'{name} {note}' for name, side in zip(('KV Server', 'the peer'), sides, strict=True)
                 for note in side.notes]
        yield Result(f'{pair.name}: {wanted[cell].name}' + (f' ({", ".join(notes)})' if notes else ''),
                     wanted[cell].peer or pair.peer, sides[0].seconds, sides[1].seconds)


def add_options(options: ArgumentParser) -> None:
    options.add_argument('--rows', default='', help='only the rows whose "SET-UP: NAME" contains this expression')
    options.add_argument('--seed', type=int, default=time.time_ns() % 1_000_000, help='draws the sizes (a new one)')
    options.add_argument('--history', type=int, default=20_000, help='the puts that watchers catch up with (20,000)')
    options.add_argument('--seconds', type=float, default=0.3, help='the least time of a run (0.3)')
    options.add_argument('--rounds', type=int, default=3, help='how often each row is measured (3)')
    options.add_argument('--warm-up', type=float, default=3, help='the most seconds that a row waits to be warm (3)')


def run(given: Namespace) -> None:
    rows, results, failed = Rows(given.seed, given.history), [], False
    parts = [of_servers(name, peer, getattr(rows, kind)(), starts, build, given)
             for pairs, build in ((PAIRS, build_servers), (EXTENSION_PAIRS, build_peer))
             for name, peer, kind, *starts in pairs]
    parts += [of_spring(pair, given) for pair in SPRING_PAIRS]
    for part in parts:
        try:
            for result in part:
                print(result, file=sys.stderr, flush=True)
                results.append(result)
        except (Exception, SystemExit):  # the other set-ups go on
            traceback.print_exc()
            failed = True
    print(f'\n| Seed {given.seed} | Peer | KV Server | The peer | Ratio | Single runs |\n|---|---|---:|---:|---:|---:|')
    print(*sorted(results, key=Result.ratio), sep='\n')
    sys.exit('Some set-ups have failed' if failed else None)
