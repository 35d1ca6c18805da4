"""Clusters of processes, of etcd or of this server's command."""
import ctypes
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time

from common import TARGET, cpu_seconds, free_port, post

ENTRY = {'key': 'a2V5', 'value': 'dmFsdWU='}
PRCTL = ctypes.CDLL(None).prctl
PR_SET_PTRACER, ANY_PROCESS = 0x59616d61, ctypes.c_ulong(-1)


class Member:
    """A member on free ports. It can be started again with the same data."""

    def __init__(self, cluster, number, state):
        self.cluster, self.name, self.state = cluster, f'm{number}', state
        self.address, self.listening = f'127.0.0.1:{free_port()}', f'127.0.0.1:{free_port()}'
        self.peer = self.listening  # where the others reach it
        self.data = f'{cluster.directory}/{self.name}'
        self.scheme = 'http'
        self.process = None

    def start(self):
        def prepare():
            PRCTL(PR_SET_PTRACER, ANY_PROCESS)  # allows strace without root

        store = self.cluster.database or [
            f'--data-dir={self.data}', '--quota-backend-bytes=8589934592',
            f'--listen-peer-urls=http://{self.listening}',
            f'--initial-advertise-peer-urls=http://{self.peer}', f'--initial-cluster-state={self.state}',
            '--initial-cluster=' + ','.join(f'{m.name}=http://{m.peer}' for m in self.cluster.members)]
        with open(f'{self.data}.log', 'ab') as log:
            self.process = subprocess.Popen(
                [self.cluster.program, f'--name={self.name}', *store,
                 *(f'--{use}-client-urls={self.scheme}://{self.address}' for use in ('listen', 'advertise')),
                 '--log-level=warn', *self.cluster.flags],
                stdout=log, stderr=log, preexec_fn=prepare)

    def stop(self, with_signal=signal.SIGTERM):
        self.process.send_signal(with_signal)
        self.process.wait()

    def erase(self):
        self.stop(signal.SIGKILL)
        shutil.rmtree(self.data)
        os.sync()

    def status(self):
        return post(self.address, '/v3/maintenance/status', {}, 5)

    def await_read(self, seconds=1800):
        """Waits for a linearizable read, so until the member has all writes that were acknowledged before."""
        deadline = time.monotonic() + seconds
        while self.process.poll() is None and time.monotonic() < deadline:
            try:
                return post(self.address, '/v3/kv/range', {'key': ENTRY['key']}, 10)
            except OSError:
                time.sleep(0.02)
        sys.exit(f'{self.name} does not respond, see {self.cluster.directory}')


class Cluster:
    def __init__(self, name, program, size=3, database=None):
        """With the flags for a database, the members share that."""
        self.name, self.program, self.flags, self.database = name, str(program), [], database
        self.directory = tempfile.mkdtemp(prefix='cluster-', dir=TARGET)
        self.members = [Member(self, number, 'new') for number in range(size)]

    def add(self):
        """Returns a further member, which joins when it is started."""
        self.members.append(Member(self, len(self.members), 'existing'))
        return self.members[-1]

    def start(self, members=None):
        for member in members or self.members:
            member.start()
        for member in members or self.members:
            member.await_read()

    def leader_first(self, members=None):
        """These members or all, beginning with the leader."""
        for _ in range(600):
            try:
                states = {int(state['header']['member_id']): (state, member)
                          for member in members or self.members for state in [member.status()]}
                leader = int(next(iter(states.values()))[0].get('leader', 0))
                if leader in states:
                    return [states[leader][1]] + [member for id, (_, member) in states.items() if id != leader]
            except OSError:
                pass
            time.sleep(0.1)
        sys.exit(f'{self.name} has no leader, see {self.directory}')

    def cpu_seconds(self):
        return sum(cpu_seconds(member.process) for member in self.members)

    def close(self):
        for member in self.members:
            if member.process and member.process.poll() is None:
                member.stop(signal.SIGKILL)
        shutil.rmtree(self.directory)
