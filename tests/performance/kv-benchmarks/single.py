"""Single servers, also with TLS or in an application."""
import copy
import shutil
import socket
import subprocess
import sys
import tempfile
import time

import starter
from common import TARGET, free_port, load, open_url, output, post

KEYS = 100_000
# The options of OpenSSL, and the algorithm of JWTs.
KEY_TYPES = {'ec': (['ec', '-pkeyopt', 'ec_paramgen_curve:P-256'], 'ES256'), 'rsa': (['rsa:2048'], 'RS256')}
EXPOSE = '--kv.server.grpc.expose-on-application-server=true'


class Server:
    """A server on a free port of its own, with an empty directory on this disk."""

    def __init__(self, name, command, secure):
        """The command is a function of this server that returns its arguments. "secure" is the type of a key."""
        self.name, self.secure = name, secure
        self.directory = tempfile.mkdtemp(prefix='compare-', dir=TARGET)
        self.address = f'127.0.0.1:{free_port()}'
        # With TLS, etcd's gRPC is slower on an address that also serves HTTP.
        self.http_address = f'127.0.0.1:{free_port()}' if secure else self.address
        self.certificate, self.key = self.create_certificate(secure) if secure else (None, None)
        self.url = f'{"https" if secure else "http"}://{self.address}'
        with open(f'{self.directory}/log', 'wb') as log:
            self.process = subprocess.Popen(command(self), stdout=log, stderr=log, cwd=self.directory)

    def create_certificate(self, kind):
        certificate, key = f'{self.directory}/server.crt', f'{self.directory}/server.key'
        output(['openssl', 'req', '-x509', '-newkey', *KEY_TYPES[kind][0], '-nodes', '-subj', '/O=benchmark',
                '-addext', 'subjectAltName=IP:127.0.0.1', '-out', certificate, '-keyout', key])
        output(['openssl', 'pkey', '-in', key, '-pubout', '-out', f'{key}.pub'])
        return certificate, key

    def prepare(self):
        """Waits for the start, and writes the keys."""
        self.await_ready()
        load(self, 'fill', keys=KEYS, calls=8)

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

    def close(self):
        self.process.kill()
        self.process.wait()
        shutil.rmtree(self.directory)


def with_flags(program):
    """The command of a program that takes etcd's flags."""
    def command(server):
        peer = f'http://127.0.0.1:{free_port()}'
        tls = [f'--cert-file={server.certificate}', f'--key-file={server.key}',
               f'--listen-client-http-urls=https://{server.http_address}',
               f'--auth-token=jwt,priv-key={server.key},pub-key={server.key}.pub,'
               f'sign-method={KEY_TYPES[server.secure or "ec"][1]}']
        return [program, f'--data-dir={server.directory}/data', '--log-level=error', '--quota-backend-bytes=8589934592',
                f'--listen-client-urls={server.url}', f'--advertise-client-urls={server.url}',
                f'--listen-peer-urls={peer}', f'--initial-advertise-peer-urls={peer}',
                f'--initial-cluster=default={peer}', *(tls if server.certificate else [])]
    return command


class Application(Server):
    """An empty web application with the Actuator, the starter, a small heap and a data directory.

    A store in memory gets a large heap, since it would otherwise compact the history that watchers catch up with.
    """

    def __init__(self, *arguments, main='LoadedApplication', libraries=''):
        self.spring_port, path = free_port(), starter.build(main, libraries)
        in_memory = '--kv.server.store.type=memory' in arguments
        super().__init__('the application', lambda _: [
            'java', '-Xmx4g' if in_memory else '-Xmx256m', '-cp', path, f'dev.kvserver.empty.{main}',
            '--server.address=127.0.0.1', '--server.port=0',
            *([] if in_memory else [f'--kv.server.store.data-dir={self.directory}/data']),
            f'--kv.server.listen.addresses={self.address}',
            '--spring.grpc.server.address=127.0.0.1', f'--spring.grpc.server.port={self.spring_port}', *arguments],
            False)

    def await_springs_server(self) -> None:
        """Spring's server only opens its port after the client port has reported that it is ready."""
        for _ in range(600):
            try:
                return socket.create_connection(('127.0.0.1', self.spring_port)).close()
            except OSError:
                time.sleep(0.1)
        sys.exit(f"Spring's gRPC server does not start, see {self.directory}/log")

    def on_springs_server(self):
        """The same process at the address of Spring's gRPC server, which needs the argument EXPOSE."""
        self.await_springs_server()
        other = copy.copy(self)
        other.address = f'127.0.0.1:{self.spring_port}'
        other.url = f'http://{other.address}'
        return other
