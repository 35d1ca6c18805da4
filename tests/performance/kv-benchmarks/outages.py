"""For how long a cluster acknowledges no put after each kind of fault."""
import base64
import itertools
import re
import signal
import subprocess
import sys
import threading
import time
from contextlib import ExitStack, closing, suppress

from common import add_servers, medians, post, servers
from members import ENTRY, Cluster
from network import Network

PUT_INTERVAL = 0.02
WARM_UP_PUTS = 100
# Seconds. A measurement ends when puts have succeeded for STEADY, and gives up after LIMIT without any.
STEADY, LIMIT = 3, 15
LARGE_ENTRY = {'key': 'bGFyZ2U=', 'value': base64.b64encode(bytes(1 << 20)).decode()}
LARGE_PUTS = 50
FAULTS = {}


def fault(name, members=3):
    """Registers a generator. It prepares a new cluster, yields the members that clients use, and causes the fault."""
    def register(steps):
        FAULTS[name] = members, steps
        return steps
    return register


def of_leader(name):
    """Registers a function that causes a fault of the leader of three. Clients use the others."""
    def register(cause):
        @fault(name)
        def steps(trial):
            leader, *followers = trial.start()
            yield followers
            cause(trial, leader)
    return register


@of_leader('the leader is killed')
def _(trial, leader):
    leader.stop(signal.SIGKILL)


@of_leader('the leader is stopped in order')
def _(trial, leader):
    leader.process.terminate()


@of_leader('the leader is suspended')
def _(trial, leader):
    leader.process.send_signal(signal.SIGSTOP)


@of_leader('the leader is cut off')
def _(trial, leader):
    trial.network.is_lost = lambda sender, receiver: leader in (sender, receiver)


@of_leader('all messages from the leader are lost')
def _(trial, leader):
    trial.network.is_lost = lambda sender, receiver: sender is leader


@of_leader('all messages to the leader are lost')
def _(trial, leader):
    trial.network.is_lost = lambda sender, receiver: receiver is leader


@of_leader('the leader accepts no connections')
def _(trial, leader):
    trial.network.refuse(leader)


@of_leader('the disk of the leader hangs, during puts of 1 MB')
def _(trial, leader):
    syncs = 'fsync,fdatasync'
    tracer = subprocess.Popen(['strace', '-f', '-o', '/dev/null', '-p', str(leader.process.pid), f'--trace={syncs}',
                               f'--inject={syncs}:delay_enter=600s'], stderr=subprocess.PIPE, text=True)
    trial.cleanup.callback(tracer.kill)
    if 'attached' not in (line := tracer.stderr.readline()):
        sys.exit(line)
    threading.Thread(target=tracer.communicate, daemon=True).start()
    large = 0
    while large < LARGE_PUTS and trial.silence() < LIMIT:
        with suppress(OSError):
            post(trial.used[0].address, '/v3/kv/put', LARGE_ENTRY, 2)
            large += 1


@of_leader('all messages are delayed by 300 ms')
def _(trial, leader):
    trial.network.delay = 0.3


@fault('a follower is killed')
def _(trial):
    *others, follower = trial.start()
    yield others
    follower.stop(signal.SIGKILL)


@fault('all members are killed, and started again at once')
def _(trial):
    members = trial.start()
    yield members
    for member in members:
        member.stop(signal.SIGKILL)
    for member in members:
        member.start()


@fault('of two voting members and a learner, the learner is promoted and the leader is killed', members=2)
def _(trial):
    leader, follower = trial.start()
    learner = trial.cluster.add()
    trial.network.add(learner)
    added = change(leader, 'add', {'peerURLs': [f'http://{learner.peer}'], 'isLearner': True})['member']
    learner.start()
    retry(learner.status)
    yield [follower]
    change(leader, 'promote', {'ID': added['ID']})
    leader.stop(signal.SIGKILL)


@fault('of four voting members, one is dead, and another one is removed and killed', members=4)
def _(trial):
    *others, removed, dead = trial.start()
    dead.stop(signal.SIGKILL)
    yield others
    change(others[0], 'remove', {'ID': removed.status()['header']['member_id']})
    removed.stop(signal.SIGKILL)


@fault('two of three have run, one is killed, and the third starts for the first time')
def _(trial):
    *early, late = trial.cluster.members
    leader, follower = trial.start(early)
    yield [follower]
    leader.stop(signal.SIGKILL)
    late.start()


def change(member, action, request):
    """etcd refuses changes until its members have been connected for five seconds."""
    return retry(lambda: post(member.address, f'/v3/cluster/member/{action}', request))


def retry(call):
    for _ in range(300):
        with suppress(OSError):
            return call()
        time.sleep(0.1)
    return call()


class Trial:
    """One fault in a new cluster. Puts are sent at a fixed rate, without waiting for the earlier ones."""

    def __init__(self, cluster, cleanup):
        self.cluster, self.cleanup = cluster, cleanup
        self.network = cleanup.enter_context(closing(Network(cluster.members)))
        for member in cluster.members:
            self.network.add(member)
        self.used = []
        self.acknowledged = [time.monotonic()]

    def start(self, members=None):
        """Starts the members and returns them, beginning with the leader."""
        self.cluster.start(members)
        return self.cluster.leader_first(members)

    def measure(self, steps):
        """The longest time in seconds without an acknowledged put; infinite if it has reached LIMIT."""
        self.used = next(steps)
        over = threading.Event()
        self.cleanup.callback(over.set)
        self.acknowledged.append(time.monotonic())
        threading.Thread(target=self.send, args=[over], daemon=True).start()
        while len(self.acknowledged) < WARM_UP_PUTS:
            if self.silence() > LIMIT:
                sys.exit(f'{self.cluster.name} acknowledges no puts before the fault')
            time.sleep(PUT_INTERVAL)
        first = len(self.acknowledged) - 1
        next(steps, None)
        steady_since = time.monotonic()
        deadline = steady_since + 2 * LIMIT
        while (now := time.monotonic()) < min(steady_since + STEADY, deadline) and self.silence() < LIMIT:
            if self.silence() > STEADY / 4:
                steady_since = now
            time.sleep(PUT_INTERVAL)
        times = sorted(self.acknowledged[first:]) + [time.monotonic()]
        longest = max(later - earlier for earlier, later in zip(times, times[1:]))
        return longest if longest < LIMIT else float('inf')

    def silence(self):
        return time.monotonic() - self.acknowledged[-1]

    def send(self, over):
        for member in itertools.cycle(self.used):
            if over.wait(PUT_INTERVAL):
                return
            threading.Thread(target=self.put, args=[member], daemon=True).start()

    def put(self, member):
        with suppress(OSError):  # the next one may succeed
            post(member.address, '/v3/kv/put', ENTRY, 5)
            self.acknowledged.append(time.monotonic())


def measure(name, program, members, steps):
    with ExitStack() as cleanup:
        trial = Trial(cleanup.enter_context(closing(Cluster(name, program, members))), cleanup)
        return trial.measure(steps(trial))


def compare(programs, what, rounds):
    """The median for each program, of several rounds in which they take turns."""
    return medians([measure(name, program, *FAULTS[what]) for name, program in programs.items()] for _ in range(rounds))


def add_options(options):
    add_servers(options)
    options.add_argument('--rounds', type=int, default=3, help='how often each fault is measured (3)')
    options.add_argument('--fault', default='', help='only the faults that match this expression')


def run(given):
    programs = dict(servers(given))
    print('| Seconds without a put if |', ' | '.join(programs), '|\n|' + '---|' * (len(programs) + 1))
    for what in FAULTS:
        if re.search(given.fault, what):
            print(f'| {what} |', ' | '.join(f'{seconds:.2f}' if seconds < LIMIT else f'more than {LIMIT}'
                                            for seconds in compare(programs, what, given.rounds)), '|', flush=True)
