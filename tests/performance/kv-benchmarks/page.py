"""Measures the short runs beside etcd in docs/reference/performance.md, and writes them and their plot."""
import os
import re
import sys
import time
import traceback
from contextlib import ExitStack, closing

import outages
import rounds
from common import COMMAND, ETCD, GO, ONE_KEY, PUT, build_command, field, grpc, load, medians, megabytes, output
from database import KILOBYTE, Postgres
from members import Cluster
from pages import Page, duration, factor, rate_cells, version
from rounds import Side, take_turns
from single import Checked, Server, Watched, with_flags

PAGE = Page('docs/reference/performance.md')
PROGRAMS = {'KV Server': COMMAND, 'etcd': ETCD}
OBJECT_BYTES = 2048
STORED_KEYS = 200_000
FIRST_500 = field(1, b'\0') + field(2, b'\0') + b'\x18\xf4\x03'


class Random:
    """A run of the program load, with random values, and by default on 10,000 keys."""

    def __init__(self, operation, **flags):
        self.operation, self.flags = operation, flags

    def run(self, server, seconds):
        figures = load(server, self.operation, seconds=seconds, **self.flags)
        return figures['count'], figures['rate'], figures['p99']


def start_servers(stack, secure):
    servers = [stack.enter_context(closing(Server(name, with_flags(program), secure)))
               for name, program in PROGRAMS.items()]
    for server in servers:
        server.prepare()
    return servers


def on_servers(servers, what, given):
    return take_turns([Side(what, server, [server.process]) for server in servers], given)


def single(stack, given):
    """A JVM is warm for few calls at once after many, and for the mix after its parts."""
    servers = start_servers(stack, False)
    for name, what in (('Get', Checked(grpc('Range', ONE_KEY))),
                       ('First 500 of 100,000 keys', Checked(grpc('Range', FIRST_500, 4))),
                       ('Put', Checked(grpc('Put', PUT))), ('Put, one at a time', Random('put', calls=1))):
        if re.search(given.rows, name):
            PAGE.set('One server', name, rate_cells(*on_servers(servers, what, given)))
    if re.search(given.rows, name := 'Kubernetes-like mix'):
        for server in servers:
            load(server, 'fill', value=OBJECT_BYTES, calls=4)
        mix = Random('mix', value=OBJECT_BYTES, watchers=10)
        PAGE.set('One server', name, rate_cells(*on_servers(servers, mix, given)))
    if re.search(given.rows, '1,000 watchers'):
        ours, etcd, warm = on_servers(servers, Watched(), given)
        for name, i in ('p99 from a put to its event', 1), ('Processor time for a put', 2):
            set_cost('1,000 watchers', name, ours[i], etcd[i], warm=warm)


def tls(stack, given):
    PAGE.set('One server', 'Put with TLS and a token',
             rate_cells(*on_servers(start_servers(stack, True), Checked(grpc('Put', PUT)), given)))


def cluster(stack, given):
    clusters = [stack.enter_context(closing(Cluster(name, program))) for name, program in PROGRAMS.items()]
    for each in clusters:
        each.start()
        load(each.members[0], 'fill', calls=4)
    for name, place, what in (('Put through the leader', 0, Random('put')),
                              ('Put, one at a time', 0, Random('put', calls=1)),
                              ('Put through a follower', 1, Random('put')),
                              ('Get through a follower', 1, Random('get'))):
        if re.search(given.rows, name):
            sides = [Side(what, each.leader_first()[place], [member.process for member in each.members])
                     for each in clusters]
            PAGE.set('Three members', name, rate_cells(*take_turns(sides, given)))


class WithDatabase(Side):
    """A load on the first of some servers. The processor time includes that of PostgreSQL."""

    def __init__(self, what, servers, database):
        super().__init__(what, servers[0], [server.process for server in servers])
        self.database = database

    def cpu_seconds(self):
        return super().cpu_seconds() + self.database.cpu_seconds()


def kine(stack, given):
    databases = [stack.enter_context(closing(Postgres())) for _ in range(2)]
    servers = databases[0].instance(), databases[1].kine()
    for server in servers:
        load(server, 'create', **KILOBYTE)
    for name, calls in ('Update', 256), ('Update, one at a time', 1):
        sides = [WithDatabase(Random('update', calls=calls, **KILOBYTE), [server], database)
                 for server, database in zip(servers, databases)]
        PAGE.set('On PostgreSQL, beside kine', name, rate_cells(*take_turns(sides, given)))


def set_cost(heading, name, ours, etcd, text=duration, warm=True):
    PAGE.set(heading, name, [text(ours), text(etcd), factor(etcd / ours, warm)])


def seconds_of(action):
    begin = time.monotonic()
    action()
    return time.monotonic() - begin


def life(name, program):
    """Yields the names and figures of a server's life, from its first start to its restore."""
    def restore():
        output([GO / 'bin' / 'etcdutl', 'snapshot', 'restore', file, f'--data-dir={member.data}',
                f'--name={member.name}', f'--initial-advertise-peer-urls=http://{member.peer}',
                f'--initial-cluster={member.name}=http://{member.peer}'])
        server.start()

    with closing(Cluster(name, program, 1)) as server:
        member, file = server.members[0], f'{server.directory}/snapshot.db'
        yield 'First start', seconds_of(server.start)
        yield 'Processor time of that start', server.cpu_seconds()
        yield 'Memory without data', megabytes(member.process)
        yield 'The first 10,000 puts', load(member, 'put', total=10_000)['seconds']
        yield 'Memory after these puts', megabytes(member.process)
        load(member, 'fill', keys=STORED_KEYS, value=1024, calls=8)
        member.stop()
        os.sync()
        yield 'Restart with 200 MB', seconds_of(server.start)
        yield 'Saving a snapshot of 200 MB', seconds_of(lambda: output(
            [GO / 'bin' / 'etcdctl', f'--endpoints={member.address}', 'snapshot', 'save', file]))
        member.erase()
        yield 'Restoring it', seconds_of(restore)
        load(member, 'get', keys=STORED_KEYS, value=1024, total=1000)


def start(stack, given):
    lives = [[dict(life(*each)) for each in PROGRAMS.items()] for _ in range(given.rounds)]
    for name in lives[0][0]:
        set_cost('Start, memory and snapshots', name, *medians((ours[name], etcd[name]) for ours, etcd in lives),
                 '{:,.0f} MB'.format if name.startswith('Memory') else duration)


def failures(stack, given):
    for name, fault in (('The leader is killed', 'the leader is killed'),
                        ('All members restart', 'all members are killed, and started again at once')):
        if re.search(given.rows, name):
            seconds = outages.compare(PROGRAMS, fault, given.rounds)
            if max(seconds) >= outages.LIMIT:
                sys.exit(f'{name}: no put for {outages.LIMIT} seconds')
            set_cost('Failures of members', name, *seconds)


PARTS = {part.__name__: part for part in (start, single, tls, cluster, kine, failures)}


def add_options(options):
    options.add_argument('--part', choices=PARTS, action='append', help='only this part; repeatable')
    options.add_argument('--rows', default='', help='in single, cluster and failures: an expression for the rows')
    rounds.add_options(options)


def run(given):
    build_command()
    output([COMMAND, 'prepare'])
    PAGE.set_conditions(f'etcd {version(ETCD, "--version")}', f'{given.rounds} of {given.seconds} s')
    failed = []
    for name in given.part or PARTS:
        os.sync()
        try:
            with ExitStack() as stack:
                PARTS[name](stack, given)
        except (Exception, SystemExit):  # the other parts go on
            traceback.print_exc()
            failed.append(f'Failed: --part {name}')
    PAGE.draw()
    sys.exit('\n'.join(failed) or None)
