"""Measures each set-up under uninterrupted load beside etcd."""
import os
import re
import sys
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack, closing
from functools import partial
from statistics import median

from common import COMMAND, ETCD, build_command, load, medians, megabytes, output, post, print_row, rate_cells
from database import Postgres
from members import Cluster
from rounds import Side
from single import EXPOSE, KEYS, Application

RETENTION = '--auto-compaction-retention=10s'
MAX_GROWTH, MAX_RUNS = 1.05, 4


class Random:
    """A run of the program load, with random values."""

    def __init__(self, operation, **flags):
        self.operation, self.flags = operation, flags

    def run(self, server, seconds):
        figures = load(server, self.operation, seconds=seconds, **self.flags)
        return figures['count'], figures['rate'], figures['p99']


def members(program, size, stack):
    """Like the other set-ups, starts the servers, and returns a function that puts a load on them."""
    cluster = stack.enter_context(closing(Cluster(program.name, program, size)))
    cluster.flags.append(RETENTION)
    cluster.start()
    return lambda what: Side(what, cluster.leader_first()[0], [member.process for member in cluster.members])


def on_postgres(stack):
    database = stack.enter_context(closing(Postgres()))
    instances = [database.instance(RETENTION, heap_megabytes=512) for _ in range(2)]
    return lambda what: Side(what, instances[0], [instance.process for instance in instances], database)


def application(*arguments):
    def start(stack):
        server = stack.enter_context(closing(Application(*arguments)))
        server.prepare()
        return lambda what: Side(what, server.on_springs_server() if EXPOSE in arguments else server, [server.process])
    return start


ONE, THREE, DATABASE, DEFAULTS = 'One member', 'Three members', 'Two instances on PostgreSQL', 'An application'
SPRINGS = "An application, on Spring's gRPC server"
SET_UPS = {
    ONE: partial(members, COMMAND, 1),
    DEFAULTS: application(),
    'An application with `audit`': application('--kv.server.interceptors.audit=true'),
    'An application with an interceptor': application('--spring.profiles.active=interceptor'),
    SPRINGS: application(EXPOSE),
    'The same, tuned': application(EXPOSE, '--spring.profiles.active=pool'),
    DATABASE: on_postgres,
    THREE: partial(members, COMMAND, 3),
}


def store_bytes(server):
    """The size of the store with its history, without the space that a defragmentation frees."""
    address = getattr(server, 'http_address', server.address)
    return int(post(address, '/v3/maintenance/status', {})['dbSizeInUse'])


def observe(side, run):
    """Returns the result of a run, the most megabytes that a process had resident, and the store's largest size."""
    memory = size = 0
    with ThreadPoolExecutor(1) as thread:
        figures = thread.submit(run)
        while wait([figures], 1).not_done:
            memory = max(memory, *map(megabytes, side.processes))
            size = max(size, store_bytes(side.server))
    return figures.result(), memory, size


def run_until_steady(side, given):
    """Returns the figures and the memory of the first run during which the store has not outgrown its earlier size."""
    _, _, largest = observe(side, partial(side.load.run, side.server, given.warm_up))
    # No pause follows the warm-up, so the run begins with the compactions that it has left.
    for _ in range(MAX_RUNS):
        figures, memory, size = observe(side, partial(side.run, given.seconds))
        if size <= MAX_GROWTH * largest:
            return figures, memory
        print(f'  the store has grown from {largest >> 20} to {size >> 20} MB', flush=True)
        largest = size
    sys.exit(f'The store still grows after {MAX_RUNS} runs, so it cannot sustain this rate.')


def measure(set_up, given):
    """Returns the figures of the puts, those of the gets, and the memory during the puts."""
    os.sync()
    with ExitStack() as stack:
        side_for = set_up(stack)
        puts, gets = (side_for(Random(operation, keys=KEYS)) for operation in ('put', 'get'))
        load(puts.server, 'fill', keys=KEYS, calls=8)
        written, memory = run_until_steady(puts, given)
        gets.load.run(gets.server, given.warm_up / 4)
        return written, gets.run(given.seconds / 6), memory


def add_options(options):
    options.add_argument('--rows', default='', help='an expression for the set-ups')
    options.add_argument('--rounds', type=int, default=3, help='how often each set-up is started and measured (3)')
    options.add_argument('--seconds', type=int, default=42, help='the time of the puts; the gets have a sixth (42)')
    options.add_argument('--warm-up', type=int, default=40, help='seconds of puts before; the gets have a quarter (40)')


def run(given):
    def medians_of(name):
        puts, gets, memory = zip(*runs[name])
        return medians(puts), medians(gets), median(memory)

    build_command()
    output([COMMAND, 'prepare'])
    # The names of the wanted set-ups, and the sizes of etcd with which they are compared.
    sizes = {name: 3 if name == THREE else 1 for name in SET_UPS if re.search(given.rows, name)}
    set_ups = {name: SET_UPS[name] for name in sizes} | {size: partial(members, ETCD, size) for size in sizes.values()}
    runs = {name: [] for name in set_ups}
    for _ in range(given.rounds):
        for name, set_up in set_ups.items():
            print(name if name in sizes else f'etcd, cluster size {name}', flush=True)
            runs[name].append(measure(set_up, given))
    print('| | KV Server | etcd | Factor | p99 | Processor time | Memory |')
    for name, size in sizes.items():
        puts, gets, memory = zip(medians_of(name), medians_of(size))
        print_row(f'{name}: puts', *rate_cells(*puts), '{:,.0f} MB / {:,.0f} MB'.format(*memory))
        print_row(f'{name}: gets', *rate_cells(*gets), '')
