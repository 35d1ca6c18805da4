"""Instances of the command that share PostgreSQL, and kine beside them. Needs Debian's postgresql."""
import json
import os
import re
import shutil
import statistics
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from functools import partial
from pathlib import Path
from random import uniform

from common import (COMMAND, GO, build_command, cpu_seconds, free_port, load, medians, megabytes, open_url, output,
                    post, print_lines, running)
from members import ENTRY, Member

KILOBYTE = {'value': 1024}
QUOTA = 2 << 30  # as in etcd, which takes a heap of 5 GB


class Postgres:
    """A new server with the default settings, and the processes that use it."""

    def __init__(self):
        self.programs = max(Path('/usr/lib/postgresql').glob('*/bin'))
        self.directory, self.port = tempfile.mkdtemp(), free_port()
        self.clients = ExitStack()
        os.chmod(self.directory, 0o777)
        self.spawn('initdb', '--pgdata=data', '--username=kv', '--auth=trust', '--no-locale', '--no-sync').wait()
        self.start()

    def start(self):
        self.process = self.spawn('postgres', '-D', 'data', '-h', '127.0.0.1', f'--port={self.port}', '-k', '')
        while self.process.poll() is None and subprocess.run(self.psql('SELECT'), capture_output=True).returncode:
            time.sleep(0.1)

    def spawn(self, program, *arguments):
        """PostgreSQL refuses to run as root."""
        return subprocess.Popen([self.programs / program, *arguments], cwd=self.directory, stdout=subprocess.DEVNULL,
                                stderr=subprocess.DEVNULL, user='nobody' if os.getuid() == 0 else None)

    def psql(self, *statements):
        return [self.programs / 'psql', '-At', f'postgres://kv@127.0.0.1:{self.port}/postgres',
                *(f'--command={statement}' for statement in statements)]

    def table_megabytes(self, table):
        return int(output(self.psql(f"SELECT pg_total_relation_size('{table}')"))) / 1e6

    def cpu_seconds(self):
        """The time of its processes, also of those that have ended."""
        ticks = 0
        for file in Path('/proc').glob('[0-9]*/stat'):
            with suppress(OSError):
                fields = file.read_text().rpartition(')')[2].split()
                if self.process.pid in (int(file.parent.name), int(fields[1])):
                    ticks += sum(map(int, fields[11:15]))
        return ticks / os.sysconf('SC_CLK_TCK')

    def serve(self, command):
        """Starts a server, whose command is a function of its URL."""
        server = Member(self, 0, 'new')
        server.process = self.clients.enter_context(running(command(f'http://{server.address}')))
        return server

    def instance(self, *flags, heap_megabytes=None):
        """With a limit for the heap, the quota is a third of it, as docs/operate/command.md advises."""
        limit = ['env', f'JAVA_OPTS=-Xmx{heap_megabytes}m'] if heap_megabytes else []
        quota = (heap_megabytes // 3) << 20 if heap_megabytes else QUOTA
        server = self.serve(lambda url: [
            *limit, COMMAND, f'--database-url=jdbc:postgresql://127.0.0.1:{self.port}/postgres', '--database-user=kv',
            f'--quota-backend-bytes={quota}',
            f'--listen-client-urls={url}', f'--advertise-client-urls={url}', '--log-level=error', *flags])
        server.await_read()
        return server

    def kine(self):
        server = self.serve(partial(kine_command, f'postgres://kv@127.0.0.1:{self.port}/postgres?sslmode=disable'))
        await_kine(server)
        return server

    def measure(self, servers, operation, **flags):
        """Loads some servers at once. Returns the rate, p99, and the processor time of a call with the database's."""
        before = self.cpu_seconds()
        with ThreadPoolExecutor(len(servers)) as threads:
            loads = list(threads.map(lambda server: load(server, operation, **KILOBYTE, **flags), servers))
        seconds = self.cpu_seconds() - before + sum(each['cpu'] for each in loads)
        return (sum(each['rate'] for each in loads), max(each['p99'] for each in loads),
                1e6 * seconds / sum(each['count'] for each in loads))

    def close(self):
        self.clients.close()
        self.process.terminate()
        self.process.wait()
        shutil.rmtree(self.directory)


def kine_command(database, url):
    """Its pool is unlimited by default, and would exceed the connections of the database."""
    return ['kine', f'--endpoint={database}', f'--listen-address={url}', '--metrics-bind-address=0',
            '--slow-sql-threshold=0', '--datastore-max-open-connections=32', '--datastore-max-idle-connections=32']


def await_kine(server):
    while server.process.poll() is None and subprocess.run(
            [GO / 'bin' / 'etcdctl', f'--endpoints={server.address}', 'get', '/'], capture_output=True).returncode:
        time.sleep(0.1)


def cells(rate, p99, micros):
    return f'{rate:,.0f}/s | {p99:,.1f} ms | {micros:,.0f} µs'


def instances(database, given):
    """Puts | p99 | CPU"""
    servers = []
    for count in 1, 2, 4, 8:
        servers += [database.instance('--auto-compaction-mode=revision', '--auto-compaction-retention=10000')
                    for _ in range(count - len(servers))]
        database.measure(servers, 'put', calls=256 // count, seconds=given.warm_up)
        yield f'{count} | ' + cells(*medians(database.measure(servers, 'put', calls=256 // count, seconds=given.seconds)
                                             for _ in range(given.rounds)))


def watch(database, given):
    """Changes | Median | p99"""
    writer, watcher = database.instance(), database.instance()
    request = json.dumps({'create_request': {'key': ENTRY['key']}}).encode()
    with open_url(watcher.address, '/v3/watch', request, 60, None) as events:
        events.readline()

        def delay(pause):
            time.sleep(uniform(pause, pause + 0.2 if pause > 1 else 2 * pause))
            begin = time.monotonic()
            post(writer.address, '/v3/kv/put', ENTRY)
            events.readline()
            return 1000 * (time.monotonic() - begin)

        for name, pause, count in ('warm-up', 0, 300), ('steady', 0.02, 500), ('after 8 s of quiet', 8, given.quiet):
            delays = sorted(delay(pause) for _ in range(count))
            yield f'{name} | {count} | {statistics.median(delays):.0f} ms | {delays[count * 99 // 100]:.0f} ms'


def idle(database, given):
    """Statements a second"""
    def statements(server):
        with open_url(server.address, '/metrics', None, 30, None) as metrics:
            return float(re.search(r'(?m)^kvserver_database_statements_total (.*)', metrics.read().decode())[1])

    servers = {'the leader': database.instance(), 'another instance': database.instance()}
    time.sleep(10)
    before = [statements(server) for server in servers.values()]
    time.sleep(30)
    for (name, server), count in zip(servers.items(), before):
        yield f'{name} | {(statements(server) - count) / 30:.1f}'


def start(database, given):
    """Until the first read | CPU | Memory"""
    def further(name):
        begin = time.monotonic()
        server = database.instance()
        row = (f'{name} | {time.monotonic() - begin:.1f} s | {cpu_seconds(server.process):.1f} s | '
               f'{megabytes(server.process)} MB')
        server.stop()
        return row

    first = database.instance()
    yield further('no data')
    load(first, 'fill', **KILOBYTE, keys=100_000, calls=4)
    yield further('100 MB, right after they were written')
    time.sleep(40)
    yield further('100 MB, 40 s later')


def copy(database, given):
    """Until the first read | CPU | Memory"""
    flag = f'--database-copy-dir={database.directory}/copy'
    server = database.instance(flag)
    load(server, 'fill', value=4096, keys=250_000, calls=4)
    server.stop()
    begin = time.monotonic()
    server = database.instance(flag)
    yield (f'1 GB | {time.monotonic() - begin:.1f} s | {cpu_seconds(server.process):.1f} s | '
           f'{megabytes(server.process)} MB')


def transaction(database, given):
    """Puts, one at a time | p99 | CPU"""
    def measure():
        return cells(*medians(database.measure([server], 'put', calls=1, seconds=given.seconds)
                              for _ in range(given.rounds)))

    server = database.instance()
    database.measure([server], 'put', calls=1, seconds=given.warm_up)
    yield f'before | {measure()}'
    with running(database.psql('SET client_connection_check_interval = 100', 'BEGIN ISOLATION LEVEL REPEATABLE READ',
                               'SELECT txid_current()', 'SELECT pg_sleep(600)')):
        database.measure([server], 'put', calls=1, seconds=60)
        yield f'after a minute of puts during a transaction | {measure()}'
    yield f'after its end | {measure()}'


def hour(database, given):
    """kv_log | kv_snapshot"""
    server = database.instance('--auto-compaction-retention=5m')
    for minute in range(1, 61):
        load(server, 'put', **KILOBYTE, rate=100, seconds=60)
        yield f'minute {minute} | ' + ' | '.join(f'{database.table_megabytes(table):.0f} MB'
                                                 for table in ('kv_log', 'kv_snapshot'))


TABLES = {table.__name__: table for table in (instances, watch, idle, start, copy, transaction, hour)}


def add_options(options):
    options.add_argument('--only', choices=TABLES, action='append', help='only this table; repeatable')
    options.add_argument('--seconds', type=int, default=3, help='how long each round takes (3)')
    options.add_argument('--rounds', type=int, default=3, help='how often a rate is measured (3)')
    options.add_argument('--warm-up', type=int, default=15, help='seconds of the same calls before (15)')
    options.add_argument('--quiet', type=int, default=100, help='the number of changes after a quiet time (100)')


def run(given):
    build_command()
    for name in given.only or TABLES:
        print(f'| {name} | {TABLES[name].__doc__} |')
        with closing(Postgres()) as database:
            print_lines(f'| {row} |' for row in TABLES[name](database, given))
