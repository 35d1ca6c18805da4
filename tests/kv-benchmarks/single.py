"""The speed of single servers."""
import base64
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request

from common import (ETCD, GO, KEY, ONE_KEY, PUT, ROOT, TARGET, H2load, cpu_seconds, field, free_port, grpc, output,
                    package, post)

KEYS = 100_000
CLIENTS = ['--conns=8', '--clients=256']
SIZES = ['--key-size=64', '--val-size=256', f'--key-space-size={KEYS}']


class Benchmark:
    """A run of etcd's benchmark: a number of requests."""

    def __init__(self, total, *arguments):
        self.total, self.arguments = total, arguments

    def run(self, server, scale):
        total = max(100, int(self.total * scale))
        count = 'put-total' if self.arguments[0] == 'watch-latency' else 'total'
        report = output([GO / 'bin' / 'benchmark', f'--endpoints={server.address}', *self.arguments,
                         f'--{count}={total}'])
        # The results of watches follow those of the puts.
        rate = float(re.findall(r'Requests/sec:\s+([\d.]+)', report)[-1])
        return total, rate, float(re.findall(r'99% in ([\d.]+) secs', report)[-1]) * 1000


ALL_KEYS = field(1, b'\0') + field(2, b'\0')
EXISTS = b'\x08\x01' + field(3, KEY) + b'\x20\0'  # its version is greater than 0
PUT_IF_EXISTS = field(1, EXISTS) + field(2, field(2, PUT))

MEASURES = {
    'get': grpc('Range', ONE_KEY),
    'put': grpc('Put', PUT),
    'put, one at a time': grpc('Put', PUT, 1, 1),
    'txn: compare and put': grpc('Txn', PUT_IF_EXISTS),
    'event, 1,000 watchers and 100 puts a second': Benchmark(1_000, 'watch-latency', '--conns=8', '--streams=10',
                                                             '--watchers-per-stream=100'),
    'lease keep-alive': Benchmark(200_000, 'lease-keepalive', *CLIENTS),
    'list of 500 keys': grpc('Range', ALL_KEYS + b'\x18\xf4\x03', 4),
    f'count of {KEYS:,} keys': grpc('Range', ALL_KEYS + b'\x48\x01', 4),
    'get as JSON over HTTP/1.1': H2load('/v3/kv/range', b'{"key":"' + base64.b64encode(KEY) + b'"}', '--h1',
                                        '--clients=8'),
}


class Server:
    """A server on a free port of its own, with an empty directory on this disk."""

    def __init__(self, name, command):
        self.name = name
        self.directory = tempfile.mkdtemp(prefix='compare-', dir=TARGET)
        port, peer = free_port(), free_port()
        self.address = f'127.0.0.1:{port}'
        words = [word.format(data=f'{self.directory}/data', port=port, peer=peer) for word in command]
        self.log = open(f'{self.directory}/log', 'wb')
        self.process = subprocess.Popen(words, stdout=self.log, stderr=self.log, cwd=self.directory)

    def await_ready(self):
        for _ in range(600):
            try:
                return urllib.request.urlopen(f'http://{self.address}/readyz', timeout=5).read()
            except OSError:
                time.sleep(0.1)
        sys.exit(f'{self.name} does not start, see {self.directory}/log')

    def count(self):
        """Returns the number of keys."""
        return int(post(self.address, '/v3/kv/range', {'key': 'AA==', 'range_end': 'AA==', 'count_only': True})
                   .get('count', 0))

    def close(self):
        self.process.terminate()
        self.process.wait()
        shutil.rmtree(self.directory)


def measure(server, what, scale):
    """Operations per second, the 99th percentile in ms, and the CPU time of 1,000 operations in ms."""
    what.run(server, scale)
    before = cpu_seconds(server.process)
    done, rate, p99 = what.run(server, scale)
    return rate, p99, (cpu_seconds(server.process) - before) * 1e6 / done


def row(name, rounds):
    """Medians of all rounds. Ratios are computed for each round."""
    etcd, ours = ([statistics.median(column) for column in zip(*(pair[i] for pair in rounds))] for i in (0, 1))
    ratio = statistics.median(pair[1][0] / pair[0][0] for pair in rounds)
    return (f'| {name} | {etcd[0]:,.0f} | {ours[0]:,.0f} | {ratio:.1f} | {etcd[1]:.1f} | {ours[1]:.1f} '
            f'| {etcd[2]:,.1f} | {ours[2]:,.1f} |')


def add_options(options):
    options.add_argument('--rounds', type=int, default=3, help='how often each measure is taken (3)')
    options.add_argument('--scale', type=float, default=1, help='how long each takes: 0.1 for a first look (1)')
    options.add_argument('--only', default='', help='only measures whose names contain this')
    options.add_argument('--java', default='java -Xmx1g', help='the JVM and its options (java -Xmx1g)')


def run(given):
    package('sample-app')
    jar = next((ROOT / 'sample-app' / 'target').glob('sample-app-*.jar'))
    servers = [Server('etcd', [str(ETCD), '--data-dir={data}', '--log-level=error',
                               '--listen-client-urls=http://127.0.0.1:{port}',
                               '--advertise-client-urls=http://127.0.0.1:{port}',
                               '--listen-peer-urls=http://127.0.0.1:{peer}',
                               '--initial-advertise-peer-urls=http://127.0.0.1:{peer}',
                               '--initial-cluster=default=http://127.0.0.1:{peer}',
                               '--quota-backend-bytes=8589934592']),
               Server('this server', [*given.java.split(), '-jar', str(jar), '--server.port=0',
                                      '--kv.server.store.data-dir={data}', '--kv.server.store.quota=8GB',
                                      '--kv.server.listen.addresses=127.0.0.1:{port}',
                                      '--sample.coordination.enabled=false'])]
    try:
        for server in servers:
            server.await_ready()
            Benchmark(KEYS, 'put', *CLIENTS, *SIZES, '--sequential-keys').run(server, 1)
            if server.count() != KEYS:
                sys.exit(f'{server.name} has {server.count()} of {KEYS} keys')
        print('| Operation | etcd/s | this server/s | ratio | p99 ms, etcd | here | CPU ms per 1,000, etcd | here |')
        print('|---|---|---|---|---|---|---|---|')
        for name, what in MEASURES.items():
            if given.only in name:
                rounds = [[measure(server, what, given.scale) for server in servers] for _ in range(given.rounds)]
                print(row(name, rounds), flush=True)
    finally:
        for server in servers:
            server.close()
