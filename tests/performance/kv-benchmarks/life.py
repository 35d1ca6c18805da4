"""The life of one new server beside etcd's, without a warm-up: its start, its memory, a restart and a restore."""
import os
import time
from argparse import ArgumentParser, Namespace
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

from common import COMMAND, ETCD, GO, build_command, duration, factor, load, medians, megabytes, output
from members import Cluster


def seconds_of(action: Callable[[], object]) -> float:
    begin = time.monotonic()
    action()
    return time.monotonic() - begin


def life(program: Path, keys: int) -> Iterator[tuple[str, float]]:
    """A start and a restore end with the first read."""
    def calls(operation: str) -> None:
        output([GO / 'bin' / 'calls', f'-keys={keys}', '-value=200', operation, member.address])

    def restore() -> None:
        output([GO / 'bin' / 'etcdutl', 'snapshot', 'restore', file, f'--data-dir={member.data}',
                f'--name={member.name}', f'--initial-advertise-peer-urls=http://{member.peer}',
                f'--initial-cluster={member.name}=http://{member.peer}'])
        server.start()

    with closing(Cluster(program.name, program, 1)) as server:
        member, file = server.members[0], f'{server.directory}/snapshot.db'
        yield 'First start', seconds_of(server.start)
        yield 'Memory without data', megabytes(member.process)
        yield 'The first 10,000 puts', load(member, 'put', total=10_000)['seconds']
        calls('fill')
        member.stop()
        os.sync()
        yield 'Restart', seconds_of(server.start)
        yield 'The first list of all keys', seconds_of(lambda: calls('list'))
        yield 'Saving a snapshot', seconds_of(lambda: output(
            [GO / 'bin' / 'etcdctl', f'--endpoints={member.address}', 'snapshot', 'save', file]))
        member.erase()
        yield 'Restoring it', seconds_of(restore)
        calls('count')


def add_options(options: ArgumentParser) -> None:
    options.add_argument('--rounds', type=int, default=3, help='how often each server is started and measured (3)')
    options.add_argument('--keys', type=int, default=500_000, help='the number of values of 200 bytes (500,000)')


def run(given: Namespace) -> None:
    build_command()
    output([COMMAND, 'prepare'])
    lives = [[dict(life(program, given.keys)) for program in (COMMAND, ETCD)] for _ in range(given.rounds)]
    print('| | KV Server | etcd | Ratio |\n|---|---:|---:|---:|')
    for name in lives[0][0]:
        ours, etcd = medians((ours[name], etcd[name]) for ours, etcd in lives)
        text = '{:,.0f} MB'.format if name.startswith('Memory') else duration
        print(f'| {name} | {text(ours)} | {text(etcd)} | {factor(etcd / ours)} |')
