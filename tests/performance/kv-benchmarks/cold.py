"""Processor time and memory of servers that have just started, without options."""
import time
from contextlib import closing

from common import add_servers, load, megabytes, servers
from members import Cluster


def trickle(cluster):
    """CPU for 200 puts of 3 KB a second: first 30 s, next 30 s"""
    halves = [load(cluster.members[0], 'put', value=3072, rate=200, calls=16, seconds=30) for _ in range(2)]
    return ', '.join(f'{half["cpu"]:.1f} s' for half in halves)


def rest(cluster):
    """memory right after 200,000 puts on 10,000 keys, and a minute later"""
    first = burst(cluster)
    time.sleep(60)
    return f'{first}, {megabytes(cluster.members[0].process)} MB'


def burst(cluster):
    """memory of each of three members right after 200,000 puts"""
    load(cluster.leader_first()[0], 'put', total=200_000)
    return ', '.join(f'{megabytes(member.process)} MB' for member in cluster.members)


def large(cluster):
    """puts of 100 KB, 32 at a time, and CPU for each"""
    figures = [load(cluster.members[0], 'put', value=102_400, keys=1000, calls=32, total=10_000) for _ in range(2)][1]
    return f'{figures["rate"]:,.0f}/s, {figures["micros"]:,.0f} µs'


SIZES = {trickle: 1, rest: 1, burst: 3, large: 1}


def add_options(options):
    add_servers(options)
    options.add_argument('--only', choices=[row.__name__ for row in SIZES], help='one of the rows')


def run(given):
    for row, size in SIZES.items():
        for name, program in servers(given) if given.only in (None, row.__name__) else []:
            with closing(Cluster(name, program, size)) as cluster:
                cluster.start()
                print(f'| {row.__doc__} | {name} | {row(cluster)} |', flush=True)
