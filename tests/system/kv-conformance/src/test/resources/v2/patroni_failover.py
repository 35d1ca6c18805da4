"""Two nodes of Patroni with its section "etcd", of which the primary is killed. The argument lists the servers."""
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import sysconfig
import tempfile
import time
from contextlib import ExitStack, suppress
from pathlib import Path

import psycopg

# PostgreSQL does not run as root.
USER = 'postgres' if os.getuid() == 0 else None


def free_address():
    with socket.create_server(('127.0.0.1', 0)) as server:
        return '%s:%d' % server.getsockname()


class Node:

    def __init__(self, directory, name):
        self.directory, self.name, self.address, api = directory, name, free_address(), free_address()
        (directory / f'{name}.yml').write_text(json.dumps({
            'scope': 'shop', 'name': name, 'etcd': {'hosts': sys.argv[1]},
            'restapi': {'listen': api, 'connect_address': api},
            'bootstrap': {'dcs': {'ttl': 20, 'loop_wait': 1, 'retry_timeout': 9}, 'initdb': ['data-checksums']},
            'postgresql': {
                'listen': self.address, 'connect_address': self.address, 'data_dir': str(directory / name),
                'bin_dir': str(max(Path('/usr/lib/postgresql').glob('*/bin'))), 'use_pg_rewind': True,
                'pgpass': str(directory / f'{name}.pgpass'), 'basebackup': {'checkpoint': 'fast'},
                'parameters': {'unix_socket_directories': '', 'fsync': 'off'},
                'authentication': {'superuser': {'username': 'postgres'}, 'replication': {'username': 'copy'}}}}))
        self.start()

    def start(self):
        self.process = subprocess.Popen(
            [os.path.realpath(sys.executable), '-m', 'patroni', f'{self.name}.yml'], cwd=self.directory, user=USER,
            env={'PATH': '/usr/bin:/bin', 'PYTHONPATH': self.directory / 'packages'})

    def kill(self):
        self.process.kill()
        self.process.wait()
        with suppress(OSError):
            os.kill(int((self.directory / self.name / 'postmaster.pid').read_text().split()[0]), signal.SIGQUIT)

    def await_rows(self, statement, count=1):
        """Repeats a statement until it succeeds with that many rows."""
        deadline = time.monotonic() + 55
        while time.monotonic() < deadline:
            with suppress(psycopg.Error), psycopg.connect(f'postgresql://postgres@{self.address}') as connection:
                if len(rows := connection.execute(statement).fetchall()) == count:
                    return [row[0] for row in rows]
            time.sleep(0.2)
        sys.exit(f'{self.name} fails with: {statement}')


signal.signal(signal.SIGTERM, lambda *_: sys.exit('stopped'))
with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as home, ExitStack() as nodes:
    # The other user may have no access to the build directory.
    shutil.copytree(sysconfig.get_path('purelib'), Path(home, 'packages'))
    shutil.chown(home, USER or os.getuid())
    nodes.callback((first := Node(Path(home), 'first')).kill)
    first.await_rows("select 1; create table notes as select 'before' as note")
    sys.stdout.write('\nthe primary runs\n')
    nodes.callback((second := Node(Path(home), 'second')).kill)
    second.await_rows('select note from notes where pg_is_in_recovery()')
    first.kill()
    sys.stdout.write('\nthe primary was killed\n')
    second.await_rows("insert into notes values ('after') returning note")
    sys.stdout.write('\nthe replica was promoted\n')
    first.start()
    notes = first.await_rows('select note from notes where pg_is_in_recovery()', 2)
    sys.stdout.write(f'\nthe old primary follows, with {notes}\n')
