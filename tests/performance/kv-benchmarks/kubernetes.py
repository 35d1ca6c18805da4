"""A real kube-apiserver with client certificates. Needs the programs of .ci/run more-tools."""
import json
import os
import re
import signal
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections import Counter
from contextlib import closing, contextmanager
from pathlib import Path

from common import COMMAND, GO, ROOT, add_servers, cpu_seconds, free_port, megabytes, output, running, servers
from database import Postgres
from members import Cluster

API_SERVER = ROOT / 'tests' / 'system' / 'kv-conformance' / 'target' / 'kubernetes' / 'bin' / 'kube-apiserver'
KEYS = {'rsa': ['rsa:2048'], 'ec': ['ec', '-pkeyopt', 'ec_paramgen_curve:P-256']}
# The API server has a connection to the store for each resource.
RESOURCES = ('pods', 'secrets', 'configmaps', 'services', 'endpoints', 'serviceaccounts', 'limitranges', 'events')


class ControlPlane:
    def __init__(self, cluster, key):
        self.cluster, self.api, self.key = cluster, None, key
        self.store, self.files = self.cluster.members[0], self.cluster.directory
        self.port, self.token = free_port(), os.urandom(16).hex()
        self.certificate('ca', '-addext', 'keyUsage=keyCertSign')
        self.certificate('tls', '-CA', f'{self.files}/ca.crt', '-CAkey', f'{self.files}/ca.key',
                         '-addext', 'subjectAltName=IP:127.0.0.1', '-addext', 'basicConstraints=CA:FALSE')
        self.context = ssl.create_default_context(cafile=f'{self.files}/ca.crt')
        Path(self.files, 'tokens').write_text(f'{self.token},admin,admin,system:masters\n')
        for member in cluster.members:
            member.scheme = 'https'
        self.cluster.flags = [f'--cert-file={self.files}/tls.crt', f'--key-file={self.files}/tls.key',
                              f'--trusted-ca-file={self.files}/ca.crt', '--client-cert-auth']

    def certificate(self, name, *options):
        output(['openssl', 'req', '-x509', '-newkey', *KEYS[self.key], '-nodes', '-subj', f'/CN={name}', '-keyout',
                f'{self.files}/{name}.key', '-out', f'{self.files}/{name}.crt', *options])

    def start(self):
        for member in self.cluster.members:
            member.start()
        endpoints = ','.join(f'https://{member.address}' for member in self.cluster.members)
        with open(f'{self.files}/api.log', 'ab') as log:
            self.api = subprocess.Popen(
                [API_SERVER, f'--etcd-servers={endpoints}', '--etcd-cafile=ca.crt',
                 '--etcd-certfile=tls.crt', '--etcd-keyfile=tls.key', '--bind-address=127.0.0.1',
                 f'--secure-port={self.port}', '--advertise-address=192.0.2.1', '--endpoint-reconciler-type=none',
                 '--service-cluster-ip-range=10.0.0.0/24', '--tls-cert-file=tls.crt', '--tls-private-key-file=tls.key',
                 '--token-auth-file=tokens', '--service-account-key-file=tls.crt',
                 '--service-account-signing-key-file=tls.key', '--service-account-issuer=https://kubernetes.default',
                 '--disable-admission-plugins=ServiceAccount'], stdout=log, stderr=log, cwd=self.files)
        self.get('/readyz')
        self.get('/api/v1/namespaces/default')

    def get(self, path, status=200):
        """Repeats a request until it has that status."""
        request = urllib.request.Request(f'https://127.0.0.1:{self.port}{path}',
                                         headers={'Authorization': f'Bearer {self.token}'})
        deadline = time.monotonic() + 180
        while time.monotonic() < deadline and self.api.poll() is None:
            try:
                with urllib.request.urlopen(request, timeout=60, context=self.context) as response:
                    return response.read().decode()
            except OSError as error:
                if isinstance(error, urllib.error.HTTPError) and error.code == status:
                    return ''
                time.sleep(0.2)
        sys.exit(f'{path} has no status {status}: {Path(self.files, "api.log").read_text()[-3000:]}')

    def nodes(self, given, *flags):
        """Runs the load, which prints a line when it has created its objects."""
        return running([GO / 'bin' / 'kubeload', f'-nodes={given.nodes}', f'-pods={given.pods}', *flags,
                        f'-seconds={given.seconds}', f'https://127.0.0.1:{self.port}', f'{self.files}/ca.crt',
                        self.token])

    def close(self):
        if self.api:
            self.api.kill()
            self.api.wait()
        self.cluster.close()


@contextmanager
def busy_machine():
    with running(['sha256sum', '/dev/zero']), running(['sha256sum', '/dev/zero']):
        yield


def start(plane, given):
    """CPU until the API server is ready | back after a kill | CPU until then | handshakes that time out"""
    with busy_machine():
        plane.start()
        ready = cpu_seconds(plane.store.process)
        plane.store.stop(signal.SIGKILL)
        begin = time.monotonic()
        plane.store.start()
        for resource in RESOURCES:
            plane.get(f'/api/v1/namespaces/default/{resource}/absent', 404)
        back, used = time.monotonic() - begin, cpu_seconds(plane.store.process)
    logs = Path(f'{plane.store.data}.log').read_text() + Path(plane.files, 'api.log').read_text()
    timeouts = len(re.findall('handshake.*(timed out|timeout|deadline exceeded)', logs))
    return f'{ready:.1f} s | {back:.1f} s | {used:.1f} s | {timeouts}'


def updates(plane):
    """The API server's histogram of its updates in the store: counts by their upper bound in seconds."""
    counts = Counter()
    for bound, count in re.findall(r'etcd_request_duration_seconds_bucket.*operation="update".*le="(.*)"} (.*)',
                                   plane.get('/metrics')):
        counts[float(bound)] += float(count)
    return counts


def p99(counts):
    """Interpolates within the bucket, as Prometheus does."""
    rank, bounds = 0.99 * max(counts.values()), sorted(counts)
    low, high = next(pair for pair in zip([0, *bounds], bounds) if counts[pair[1]] >= rank)
    return low + (high - low) * (rank - counts[low]) / (counts[high] - counts[low])


def load(plane, given):
    """CPU to create | CPU for the changes | their duration | memory | its peak | renewal p50 | p99 | store p99"""
    plane.start()
    store = plane.store.process
    with plane.nodes(given) as nodes:
        nodes.stdout.readline()
        created, begin, before = cpu_seconds(store), time.monotonic(), updates(plane)
        if nodes.wait():
            sys.exit(f'The API server has failed on {plane.cluster.name}')
        figures = json.load(nodes.stdout)
    return (f'{created:.1f} s | {cpu_seconds(store) - created:.1f} s | {time.monotonic() - begin:.0f} s | '
            f'{megabytes(store)} MB | {megabytes(store, "VmHWM")} MB | {figures["p50"]:.1f} ms | '
            f'{figures["p99"]:.1f} ms | {1000 * p99(updates(plane) - before):.1f} ms')


def on_database(given, command, url):
    """The load on two instances of the command that share a database, with the default quota. One is killed."""
    with closing(ControlPlane(Cluster('KV Server', command, 2, [f'--database-url={url}']), given.key)) as plane:
        plane.start()
        with plane.nodes(given, '-repeat') as nodes:
            nodes.stdout.readline()
            time.sleep(given.seconds / 4)
            plane.store.stop(signal.SIGKILL)
            time.sleep(given.seconds / 4)
            plane.store.start()
            if nodes.wait():
                sys.exit('The API server has failed on the database')
            figures = json.load(nodes.stdout)
    print(f'On a database, with a kill: renewal p50 {figures["p50"]:.1f} ms, p99 {figures["p99"]:.1f} ms; '
          f'{figures["repeated"]} requests were repeated')


def add_options(options):
    add_servers(options)
    options.add_argument('--only', choices=['start', 'load', 'database', 'mysql'],
                         help='one of the two tables, or in their place the load on PostgreSQL, or on the '
                              'database of .ci/with-mysql. The objects must then fit into the default quota of 44 MB')
    options.add_argument('--key', choices=KEYS, default='rsa', help='the kind of the certificates (rsa, as in kubeadm)')
    options.add_argument('--nodes', type=int, default=5_000, help='the number of nodes (5,000)')
    options.add_argument('--pods', type=int, default=50_000, help='the number of pods (50,000)')
    options.add_argument('--seconds', type=int, default=600, help='the duration of the changes (600)')


def run(given):
    if given.only == 'database':
        with closing(Postgres()) as database:
            on_database(given, COMMAND, f'jdbc:postgresql://127.0.0.1:{database.port}/postgres?user=kv')
    if given.only == 'mysql':
        on_database(given, os.environ['KV_COMMAND'], os.environ['KV_DATABASE_URL'])
    for table in start, load:
        if given.only in (None, table.__name__):
            print(f'| | {table.__doc__} |')
            for name, program in servers(given):
                with closing(ControlPlane(Cluster(name, program, 1), given.key)) as plane:
                    print(f'| {name} | {table(plane, given)} |', flush=True)
