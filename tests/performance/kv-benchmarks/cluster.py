"""The speed of clusters of three members, and how they recover from failures."""
import signal
import statistics
import sys
import time
from contextlib import ExitStack, closing

import outages
from common import COMMAND, ETCD, ONE_KEY, PUT, build_command, calls_table, grpc, medians, pin, print_lines
from members import ALL_PROCESSORS, Cluster

PROGRAMS = {'etcd': ETCD, 'here': COMMAND}
AWAY_WRITES = 100_000
LOADS = {256: (32, 8), 64: (8, 8), 1: (1, 1)}  # calls at once: streams, connections


def revision(member):
    return int(member.await_read()['header']['revision'])


def calls(cluster, member, what, seconds):
    """Calls a second, the 99th percentile in ms, and the CPU time of all members for a call in µs."""
    written, cpu = revision(member), cluster.cpu_seconds()
    done, rate, p99 = what.run(member, seconds / 10)
    cpu = (cluster.cpu_seconds() - cpu) * 1e6 / done
    if b'Put' in what.path.encode() and revision(member) - written < done:
        sys.exit(f'{cluster.name} has acknowledged {done} puts, but has {revision(member) - written}')
    return rate, p99, cpu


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


def rows(given):
    """Yields a row for each kind of call: medians of several rounds, in which the clusters take turns."""
    with ExitStack() as opened:
        clusters = [opened.enter_context(closing(Cluster(name, program))) for name, program in PROGRAMS.items()]
        for cluster in clusters:
            cluster.start()
        for number, place in enumerate(('the leader', 'a follower')):
            # A JVM is warm for few calls at once after many.
            loads = {f'put through {place}, {at_once} at once': grpc('Put', PUT, *LOADS[at_once]) for at_once in LOADS}
            loads[f'get through {place}, 64 at once'] = grpc('Range', ONE_KEY, *LOADS[64])
            for name, what in loads.items():
                targets = [(cluster, cluster.leader_first()[number]) for cluster in clusters]
                for cluster, member in targets:
                    # etcd has no compiler to wait for.
                    what.run(member, (given.seconds if cluster.name == 'etcd' else given.warm_up) / 10)
                rounds = [[calls(*target, what, given.seconds) for target in targets] for _ in range(given.rounds)]
                yield name, *map(medians, zip(*rounds))


def returns(cluster, given):
    """The results by their names."""
    cluster.start()
    for member in cluster.leader_first():
        grpc('Put', PUT, *LOADS[64]).run(member, given.warm_up / 10)
    cost = statistics.median(cost_of_third_member(cluster) for _ in range(given.rounds))
    results = {'a third member that is up to date lowers the rate of puts by': f'{cost:.0%}'}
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
    options.add_argument('--only', choices=['calls', 'failures', 'returns'], help='only one of the tables')
    options.add_argument('--fault', default='', help='only the failures that match this expression')
    options.add_argument('--cluster', choices=['etcd', 'here'], help='only one of the clusters in failures and returns')


def run(given):
    build_command()
    programs = {name: program for name, program in PROGRAMS.items() if given.cluster in (None, name)}
    if given.only in (None, 'calls'):
        print_lines(calls_table(rows(given)))
    if given.only in (None, 'failures'):
        outages.report(programs, given)
    if given.only in (None, 'returns'):
        results = {}
        for name, program in programs.items():
            with closing(Cluster(name, program)) as cluster:
                results[name] = returns(cluster, given)
        report_returns(results)


def report_returns(columns):
    print('\n| A member returns |', ' | '.join(columns), '|\n|' + '---|' * (len(columns) + 1))
    for name in next(iter(columns.values())):
        print(f'| {name} |', ' | '.join(results[name] for results in columns.values()), '|')
