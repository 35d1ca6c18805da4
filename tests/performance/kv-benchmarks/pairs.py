"""The set-ups of the benchmark "width". Each starts this server and its peer."""
import os
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from common import COMMAND, ETCD, free_port, running
from database import Postgres, await_kine, kine_command
from members import Cluster, Member
from rounds import Side
from single import EXPOSE, Application, Server, with_flags


@dataclass(frozen=True)
class Served:
    """The address that gets the calls, all processes that work for them, and the token that they need, if any."""

    address: str
    side: Side
    token: str


Start = Callable[[ExitStack], Served]


def served(address: str, *processes: Any, database: Any = None, token: str = '') -> Served:
    return Served(address, Side(None, None, processes, database), token)


def members(program: Path | str, size: int = 1, flags: Sequence[str] = (), backups: bool = False) -> Start:
    def start(stack: ExitStack) -> Served:
        cluster = stack.enter_context(closing(Cluster(str(program), program, size)))
        cluster.flags = list(flags)
        if backups:
            os.makedirs(f'{cluster.directory}/backups/timelines')
            cluster.flags.append(f'--backup-location=file:{cluster.directory}/backups')
        cluster.start()
        return served(cluster.leader_first()[0].address, *(member.process for member in cluster.members))
    return start


def with_tls(program: Path, key: str, *flags: str) -> Start:
    def start(stack: ExitStack) -> Served:
        command = with_flags(program)
        server = stack.enter_context(closing(Server(str(program), lambda own: [*command(own), *flags], key)))
        server.await_ready()
        server.enable_auth()
        return served(server.address, server.process)
    return start


def application(*arguments: str, main: str = 'LoadedApplication', libraries: str = '') -> Start:
    def start(stack: ExitStack) -> Served:
        server = stack.enter_context(closing(Application(*arguments, main=main, libraries=libraries)))
        server.await_ready()
        return served((server.on_springs_server() if EXPOSE in arguments else server).address, server.process)
    return start


def on_postgres(kine: bool = False) -> Start:
    def start(stack: ExitStack) -> Served:
        database = stack.enter_context(closing(Postgres()))
        server = database.kine() if kine else database.instance()
        return served(server.address, server.process, database=database)
    return start


@contextmanager
def mysql(directory: str) -> Iterator[tuple[int, 'subprocess.Popen[bytes]']]:
    """Provides the port and the process of a new server, with the database "kv"."""
    program = os.path.realpath(str(shutil.which('mysqld')))
    options = [program, '--no-defaults', f'--datadir={directory}/mysql', f'--user={os.getuid()}',
               f'--log-error={directory}/mysql.log']
    subprocess.run([*options, '--initialize-insecure'], check=True)
    port, socket = free_port(), f'--socket={directory}/socket'
    with running([*options, '--mysqlx=OFF', '--bind-address=127.0.0.1', f'--port={port}', socket]) as process:
        while process.poll() is None and subprocess.run(
                ['mysql', '--no-defaults', '--user=root', socket, '--execute=CREATE DATABASE kv'],
                capture_output=True, check=False).returncode:
            time.sleep(0.2)
        yield port, process


def on_mysql(kine: bool = False) -> Start:
    def start(stack: ExitStack) -> Served:
        cluster = stack.enter_context(closing(Cluster('KV Server', COMMAND, 0)))
        port, database = stack.enter_context(mysql(cluster.directory))
        server = Member(cluster, 0, 'new')
        cluster.members.append(server)
        if kine:
            server.process = stack.enter_context(running(
                kine_command(f'mysql://root@tcp(127.0.0.1:{port})/kv', f'http://{server.address}')))
            await_kine(server)
        else:
            # The command does not include MySQL's driver.
            copy = shutil.copytree(COMMAND.parents[1], f'{cluster.directory}/etcd')
            drivers = Path.home().glob('.m2/repository/com/mysql/mysql-connector-j/*/*[0-9].jar')
            shutil.copy(max(drivers), f'{copy}/lib/jdbc-driver.jar')
            cluster.program = f'{copy}/bin/etcd'
            cluster.database = [f'--database-url=jdbc:mysql://127.0.0.1:{port}/kv', '--database-user=root']
            cluster.start()
        return served(server.address, server.process, database)
    return start


V2 = ['--enable-v2']
BORING_SSL = '--tls-provider=openssl'
# Debian's etcd is the last one with the v2 API.
OLD_ETCD = '/usr/bin/etcd'
ONE_ETCD = members(ETCD)

# The name, the peer, the method of Rows, and the starts of both sides.
PAIRS: list[tuple[str, str, str, Start, Start]] = [
    ('One member', 'etcd', 'one_member', members(COMMAND), ONE_ETCD),
    ('TLS with P-256', 'etcd', 'with_tls', with_tls(COMMAND, 'ec'), with_tls(ETCD, 'ec')),
    ('TLS with RSA', 'etcd', 'with_tls', with_tls(COMMAND, 'rsa'), with_tls(ETCD, 'rsa')),
    ('BoringSSL with P-256', 'etcd', 'handshakes', with_tls(COMMAND, 'ec', BORING_SSL), with_tls(ETCD, 'ec')),
    ('BoringSSL with RSA', 'etcd', 'handshakes', with_tls(COMMAND, 'rsa', BORING_SSL), with_tls(ETCD, 'rsa')),
    ('Three members', 'etcd', 'basics', members(COMMAND, 3), members(ETCD, 3)),
    ('With backups', 'etcd', 'puts', members(COMMAND, backups=True), ONE_ETCD),
    ('An application with 256 MB', 'etcd', 'basics', application(), ONE_ETCD),
    ('An application in memory', 'etcd', 'in_memory', application('--kv.server.store.type=memory'), ONE_ETCD),
    ("Spring's gRPC server", 'etcd', 'basics', application(EXPOSE), ONE_ETCD),
    ('PostgreSQL', 'kine', 'beside_kine', on_postgres(), on_postgres(kine=True)),
    ('PostgreSQL', 'etcd', 'on_a_database', on_postgres(), ONE_ETCD),
    ('MySQL', 'kine', 'beside_kine', on_mysql(), on_mysql(kine=True)),
    ('The v2 API', 'etcd 3.4', 'v2', members(COMMAND, flags=V2), members(OLD_ETCD, flags=[*V2, '--logger=zap']))]
