"""The speed of clusters of three members, and how they recover from failures."""
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing

from common import COMMAND, ETCD, ONE_KEY, PUT, TARGET, build_command, cpu_seconds, free_port, grpc, pin, post

AWAY_WRITES = 100_000
LOADS = {256: (32, 8), 64: (8, 8), 1: (1, 1)}  # calls at once: streams, connections
ALL_PROCESSORS = sorted(os.sched_getaffinity(0))
ENTRY = {'key': 'a2V5', 'value': 'dmFsdWU='}


class Member:
    """A member on free ports. It can be started again with the same data."""

    def __init__(self, cluster, number):
        self.cluster, self.name = cluster, f'm{number}'
        self.address, self.peer = f'127.0.0.1:{free_port()}', f'127.0.0.1:{free_port()}'
        self.process = None

    def start(self, processors=ALL_PROCESSORS):
        with open(f'{self.cluster.directory}/{self.name}.log', 'ab') as log:
            self.process = subprocess.Popen(
                [self.cluster.program, f'--name={self.name}', f'--data-dir={self.cluster.directory}/{self.name}',
                 f'--listen-client-urls=http://{self.address}', f'--advertise-client-urls=http://{self.address}',
                 f'--listen-peer-urls=http://{self.peer}', f'--initial-advertise-peer-urls=http://{self.peer}',
                 '--initial-cluster=' + ','.join(f'{m.name}=http://{m.peer}' for m in self.cluster.members),
                 '--quota-backend-bytes=8589934592', '--log-level=warn'], stdout=log, stderr=log,
                preexec_fn=lambda: os.sched_setaffinity(0, processors))

    def stop(self, with_signal=signal.SIGTERM):
        self.process.send_signal(with_signal)
        self.process.wait()

    def status(self):
        return post(self.address, '/v3/maintenance/status', {}, 5)

    def h2load_target(self, path):
        return [f'http://{self.address}{path}']

    def await_read(self):
        """Waits for a linearizable read, so until the member has all writes that were acknowledged before."""
        for _ in range(3000):
            try:
                return post(self.address, '/v3/kv/range', {'key': ENTRY['key']}, 10)
            except OSError:
                time.sleep(0.02)
        sys.exit(f'{self.name} does not respond, see {self.cluster.directory}')


class Cluster:
    def __init__(self, name, program):
        self.name, self.program = name, str(program)
        self.directory = tempfile.mkdtemp(prefix='cluster-', dir=TARGET)
        self.members = [Member(self, number) for number in range(3)]

    def start(self):
        for member in self.members:
            member.start()
        for member in self.members:
            member.await_read()

    def leader_first(self):
        """All members, beginning with the leader."""
        for _ in range(600):
            try:
                states = {int(state['header']['member_id']): (state, member)
                          for member in self.members for state in [member.status()]}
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


def revision(member):
    return int(member.await_read()['header']['revision'])


def calls(cluster, member, what, seconds):
    """Calls a second, the 99th percentile in ms, and the CPU milliseconds of all members for 1,000 calls."""
    written, cpu = revision(member), cluster.cpu_seconds()
    done, rate, p99 = what.run(member, seconds / 10)
    cpu = (cluster.cpu_seconds() - cpu) * 1e6 / done
    if b'Put' in what.path.encode() and revision(member) - written < done:
        sys.exit(f'{cluster.name} has acknowledged {done} puts, but has {revision(member) - written}')
    return rate, p99, cpu


def interruption(cluster, with_signal):
    """The longest time in ms without an acknowledged put after a signal to the leader, through another member."""
    leader, follower, _ = cluster.leader_first()
    acknowledged = []

    def put():
        try:
            post(follower.address, '/v3/kv/put', ENTRY, 20)
            acknowledged.append(time.monotonic())
        except OSError:
            pass  # the next one may succeed

    with ThreadPoolExecutor(100) as threads:
        for number in range(200):
            if number == 50:
                leader.process.send_signal(with_signal)
                acknowledged.append(time.monotonic())
            threads.submit(put)
            time.sleep(0.02)
    leader.process.wait()
    leader.start()
    leader.await_read()
    acknowledged.sort()
    return max(later - earlier for earlier, later in zip(acknowledged, acknowledged[1:])) * 1000


def rate_during(leader, step):
    """The seconds that a step takes, and the puts a second meanwhile."""
    written, begin = revision(leader), time.monotonic()
    step()
    seconds = time.monotonic() - begin
    return seconds, (revision(leader) - written) / seconds


def catch_up(cluster, writes, own_processor):
    """Seconds from the start of a member that has missed writes until it has them, while clients write.

    Also returns by which fraction the rate of the clients is lower meanwhile than before or afterwards, whichever is
    higher. If the member has its own processor, the other members and the clients share the remaining ones.
    """
    leader, follower, away = cluster.leader_first()
    own, others = (ALL_PROCESSORS[-1:], ALL_PROCESSORS[:-1]) if own_processor else (ALL_PROCESSORS, ALL_PROCESSORS)

    def miss_writes():
        while revision(leader) < end:
            time.sleep(0.1)

    away.stop()
    end = revision(leader) + writes
    with grpc('Put', PUT, *LOADS[64]).running(leader) as load:
        for process in leader.process, follower.process, load:
            pin(process, others)
        _, before = rate_during(leader, miss_writes)
        seconds, meanwhile = rate_during(leader, lambda: (away.start(own), away.await_read()))
        _, after = rate_during(leader, lambda: time.sleep(4))
    for member in cluster.members:
        pin(member.process, ALL_PROCESSORS)
    return seconds, 1 - meanwhile / max(before, after)


def cost_of_third_member(cluster):
    """By which fraction the rate of the clients is lower with a warm third member than while that is suspended."""
    leader, _, third = cluster.leader_first()
    with grpc('Put', PUT, *LOADS[64]).running(leader):
        time.sleep(0.5)
        _, with_three = rate_during(leader, lambda: time.sleep(2))
        third.process.send_signal(signal.SIGSTOP)
        _, with_two = rate_during(leader, lambda: time.sleep(2))
    third.process.send_signal(signal.SIGCONT)
    third.await_read()
    return 1 - with_three / with_two


def compare_calls(clusters, given):
    """The results of each cluster by the names of the calls: medians of several rounds, in which they take turns."""
    results = {cluster.name: {} for cluster in clusters}
    for cluster in clusters:
        cluster.start()
    members = [cluster.leader_first() for cluster in clusters]
    for number, place in enumerate(('the leader', 'a follower')):
        # A JVM is warm for few calls at once after many.
        loads = {f'put through {place}, {at_once} at once': grpc('Put', PUT, *LOADS[at_once]) for at_once in LOADS}
        loads[f'get through {place}, 64 at once'] = grpc('Range', ONE_KEY, *LOADS[64])
        for name, what in loads.items():
            for each in members:
                what.run(each[number], given.warm_up / 10)
            rounds = [[calls(cluster, each[number], what, given.seconds) for cluster, each in zip(clusters, members)]
                      for _ in range(given.rounds)]
            for cluster, own in zip(clusters, zip(*rounds)):
                results[cluster.name][name] = [statistics.median(values) for values in zip(*own)]
    return results


def failures(cluster, given):
    """The results by their names."""
    cluster.start()
    for member in cluster.leader_first():
        grpc('Put', PUT, *LOADS[64]).run(member, given.warm_up / 10)
    cost = statistics.median(cost_of_third_member(cluster) for _ in range(given.rounds))
    results = {'a third member that is up to date lowers the rate of puts by': f'{cost:.0%}'}
    for name in 'SIGKILL', 'SIGTERM':
        millis = statistics.median(interruption(cluster, getattr(signal, name)) for _ in range(given.rounds))
        results[f'no put is acknowledged after {name} of the leader for'] = f'{millis:,.0f} ms'
    for own_processor, place in (True, 'with its own processor'), (False, 'on the processors of the others'):
        grpc('Put', PUT, *LOADS[64]).run(cluster.leader_first()[0], given.warm_up / 10)
        rounds = [catch_up(cluster, given.away_writes, own_processor) for _ in range(given.rounds)]
        seconds, slower = map(statistics.median, zip(*rounds))
        results[f'a member {place} is back after {given.away_writes:,} writes in'] = f'{seconds:.1f} s'
        results[f'the rate of puts falls meanwhile, {place}, by'] = (
            f'{slower:.0%} ({min(each for _, each in rounds):.0%} to {max(each for _, each in rounds):.0%})')
    return results


def add_options(options):
    options.add_argument('--seconds', type=int, default=5, help='how long each round takes (5)')
    options.add_argument('--rounds', type=int, default=3, help='how often everything is measured (3)')
    options.add_argument('--warm-up', type=int, default=20, help='seconds of the same calls before them (20)')
    options.add_argument('--away-writes', type=int, default=AWAY_WRITES,
                         help=f'how many writes a member misses ({AWAY_WRITES:,})')
    options.add_argument('--only', choices=['calls', 'failures'], help='only one of the tables')
    options.add_argument('--cluster', choices=['etcd', 'here'], help='only one of the clusters')


def run(given):
    build_command()
    programs = {name: program for name, program in (('etcd', ETCD), ('here', COMMAND)) if given.cluster in (None, name)}
    if given.only != 'failures':
        with ExitStack() as opened:
            report_calls(compare_calls([opened.enter_context(closing(Cluster(name, program)))
                                        for name, program in programs.items()], given))
    if given.only != 'calls':
        results = {}
        for name, program in programs.items():
            with closing(Cluster(name, program)) as cluster:
                results[name] = failures(cluster, given)
        report_failures(results)


def report_calls(columns):
    heads = [f'{name}{unit}' for unit in ('/s', ', p99', ', CPU') for name in columns]
    print('| Calls |', ' | '.join(heads), '|\n|' + '---|' * (len(heads) + 1))
    for name in next(iter(columns.values())):
        results = [results[name] for results in columns.values()]
        print(f'| {name} |', ' | '.join([f'{rate:,.0f}' for rate, _, _ in results]
                                        + [f'{p99:.1f} ms' for _, p99, _ in results]
                                        + [f'{cpu:,.0f} ms' for _, _, cpu in results]), '|', flush=True)


def report_failures(columns):
    print('\n| Failures |', ' | '.join(columns), '|\n|' + '---|' * (len(columns) + 1))
    for name in next(iter(columns.values())):
        print(f'| {name} |', ' | '.join(results[name] for results in columns.values()), '|')
