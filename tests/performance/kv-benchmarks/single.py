"""The speed of single servers."""
import base64
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, closing

from common import (ETCD, GO, KEY, ONE_KEY, PUT, ROOT, TARGET, H2load, calls_table, cpu_seconds, field, free_port, grpc,
                    medians, open_url, output, package, post, print_lines)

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
        report = output([GO / 'bin' / 'benchmark', *server.benchmark_target(), *self.arguments, f'--{count}={total}'])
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
BASIC = ['get', 'put']  # also measured with TLS and authentication
SECURE = ', TLS and token'


class Server:
    """A server on a free port of its own, with an empty directory on this disk."""

    def __init__(self, name, command, secure):
        """The command is a function of this server that returns its arguments."""
        self.name = name
        self.directory = tempfile.mkdtemp(prefix='compare-', dir=TARGET)
        self.address = f'127.0.0.1:{free_port()}'
        # With TLS, etcd's gRPC is slower on an address that also serves HTTP.
        self.http_address = f'127.0.0.1:{free_port()}' if secure else self.address
        self.certificate, self.key = self.create_certificate() if secure else (None, None)
        self.url = f'{"https" if secure else "http"}://{self.address}'
        with open(f'{self.directory}/log', 'wb') as log:
            self.process = subprocess.Popen(command(self), stdout=log, stderr=log, cwd=self.directory)

    def create_certificate(self):
        certificate, key = f'{self.directory}/server.crt', f'{self.directory}/server.key'
        output(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj',
                '/O=benchmark', '-addext', 'subjectAltName=IP:127.0.0.1', '-out', certificate, '-keyout', key])
        return certificate, key

    def prepare(self):
        """Waits for the start, writes the keys, and enables authentication if the server uses TLS."""
        self.await_ready()
        Benchmark(KEYS, 'put', *CLIENTS, *SIZES, '--sequential-keys').run(self, 1)
        count = int(self.post('kv/range', key='AA==', range_end='AA==', count_only=True).get('count', 0))
        if count != KEYS:
            sys.exit(f'{self.name} has {count} of {KEYS} keys')
        if self.certificate:
            self.enable_auth()

    def await_ready(self):
        for _ in range(600):
            try:
                return open_url(self.http_address, '/readyz', None, 5, self.certificate).read()
            except OSError:
                time.sleep(0.1)
        sys.exit(f'{self.name} does not start, see {self.directory}/log')

    def enable_auth(self):
        """The calls are those of an ordinary user, since the permissions of root are not checked."""
        for name in 'root', 'user':
            self.post('auth/user/add', name=name, password=name)
            self.post('auth/role/add', name=name)
            self.post('auth/user/grant', user=name, role=name)
        self.post('auth/role/grant', name='user', perm={'permType': 'READWRITE', 'key': 'AA==', 'range_end': 'AA=='})
        self.post('auth/enable')

    def post(self, path, **request):
        return post(self.http_address, f'/v3/{path}', request, certificate=self.certificate)

    def h2load_target(self, path):
        if not self.certificate:
            return [self.url + path]
        token = self.post('auth/authenticate', name='user', password='user')['token']
        return [f'--header=token: {token}', self.url + path]

    def benchmark_target(self):
        return [f'--endpoints={self.url}', *([f'--cacert={self.certificate}'] if self.certificate else [])]

    def failed_calls(self):
        """The number of failed KV calls. h2load does not see the status of gRPC."""
        metrics = open_url(self.http_address, '/metrics', None, 30, self.certificate).read().decode()
        # The calls that are running when h2load ends are cancelled.
        return sum(float(count) for count in re.findall(
            r'^grpc_server_handled_total{grpc_code="(?!OK|Canceled|Unavailable).*"etcdserverpb.KV".*} (\S+)$', metrics,
            re.MULTILINE))

    def close(self):
        self.process.terminate()
        self.process.wait()
        shutil.rmtree(self.directory)


def with_flags(program):
    """The command of a program that takes etcd's flags."""
    def command(server):
        peer = f'http://127.0.0.1:{free_port()}'
        tls = [f'--cert-file={server.certificate}', f'--key-file={server.key}',
               f'--listen-client-http-urls=https://{server.http_address}']
        return [program, f'--data-dir={server.directory}/data', '--log-level=error', '--quota-backend-bytes=8589934592',
                f'--listen-client-urls={server.url}', f'--advertise-client-urls={server.url}',
                f'--listen-peer-urls={peer}', f'--initial-advertise-peer-urls={peer}',
                f'--initial-cluster=default={peer}', *(tls if server.certificate else [])]
    return command


def sample_app(java):
    """Builds the sample application, and returns its command."""
    package('sample-app')
    jar = next((ROOT / 'sample-app' / 'target').glob('sample-app-*.jar'))

    def command(server):
        tls = ['--kv.server.tls.bundle=kv', f'--spring.ssl.bundle.pem.kv.keystore.certificate={server.certificate}',
               f'--spring.ssl.bundle.pem.kv.keystore.private-key={server.key}',
               f'--kv.server.listen.http-addresses={server.http_address}']
        return [*java.split(), '-jar', jar, '--server.port=0', f'--kv.server.store.data-dir={server.directory}/data',
                '--kv.server.store.quota=8GB', f'--kv.server.listen.addresses={server.address}',
                '--sample.coordination.enabled=false', '--kv.server.interceptors.audit=false',
                *(tls if server.certificate else [])]
    return command


def measure(server, what, scale):
    """Operations per second, the 99th percentile in ms, and the CPU time of an operation in µs."""
    what.run(server, scale)
    failed = server.failed_calls()
    before = cpu_seconds(server.process)
    done, rate, p99 = what.run(server, scale)
    cpu = cpu_seconds(server.process) - before
    if server.failed_calls() - failed > done / 50:  # etcd reports some cancelled calls as unauthenticated
        sys.exit(f'{server.name} has refused calls')
    return rate, p99, cpu * 1e6 / done


def compare(commands, names, secure, given):
    """Starts etcd and the other servers, and yields a row for each measure and each other server."""
    with ExitStack() as stack:
        servers = [stack.enter_context(closing(Server(name, command, secure))) for name, command in commands.items()]
        for server in servers:
            server.prepare()
        for name in names:
            rounds = [[measure(server, MEASURES[name], given.scale) for server in servers] for _ in range(given.rounds)]
            etcd, *others = map(medians, zip(*rounds))
            for server, figures in zip(servers[1:], others):
                yield name + (SECURE if secure else '') + (f' ({server.name})' if others[1:] else ''), etcd, figures


def rows(commands, given, names=MEASURES, only=''):
    """Yields the rows without TLS, and then those with it."""
    for secure, selected in ((False, [name for name in names if only in name]),
                             (True, [name for name in BASIC if only in name + SECURE])):
        if selected:
            yield from compare(commands, selected, secure, given)


def add_options(options):
    options.add_argument('--rounds', type=int, default=3, help='how often each measure is taken (3)')
    options.add_argument('--scale', type=float, default=1, help='how long each takes: 0.1 for a first look (1)')
    options.add_argument('--only', default='', help='only measures whose names contain this')
    options.add_argument('--basic', action='store_true', help='only get and put, without and with TLS and a token')
    options.add_argument('--java', default='java -Xmx1g', help='the JVM and its options (java -Xmx1g)')
    options.add_argument('--command', action='append', type=os.path.abspath,
                         help="measures this program with etcd's flags instead of the sample application; repeatable")


def run(given):
    commands = {'etcd': with_flags(ETCD)}
    if given.command:
        commands.update((program, with_flags(program)) for program in given.command)
    else:
        commands['this server'] = sample_app(given.java)
    print_lines(calls_table(rows(commands, given, BASIC if given.basic else MEASURES, given.only)))
