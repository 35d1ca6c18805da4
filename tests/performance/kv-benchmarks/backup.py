"""What backups cost a server, and the time to back up and to restore."""
import os
import statistics
import time
from contextlib import closing
from pathlib import Path

from common import COMMAND, ETCD, GO, build_command, load, output, timed
from members import Cluster


def new_location(cluster):
    """Creates a backup location, and returns the flag that names it."""
    os.makedirs(f'{cluster.directory}/backups/timelines')
    return f'--backup-location=file:{cluster.directory}/backups'


def puts(with_backups, seconds):
    with closing(Cluster('KV Server', COMMAND, 1)) as cluster:
        cluster.flags = [new_location(cluster)] if with_backups else []
        cluster.start()
        load(cluster.members[0], 'put', keys=100_000, seconds=10)
        return load(cluster.members[0], 'put', keys=100_000, seconds=seconds)


def cost(given):
    results = {False: [], True: []}
    for number in range(2 * given.rounds):
        with_backups = number % 4 in (1, 2)
        results[with_backups].append(puts(with_backups, given.seconds))
    print('| Backups | Puts a second | CPU for each | p99 | Rounds |\n|---|---|---|---|---|')
    for with_backups, rounds in results.items():
        rate, micros, p99 = (statistics.median(each[name] for each in rounds) for name in ('rate', 'micros', 'p99'))
        print(f'| {"on" if with_backups else "off"} | {rate:,.0f} | {micros:.1f} µs | {p99:.1f} ms |',
              *(f'{each["rate"]:,.0f}' for each in rounds), '|')


def filled(cluster, keys):
    cluster.start()
    load(cluster.members[0], 'fill', keys=keys, value=1024, calls=8)
    os.sync()
    return cluster.members[0]


def await_log(member, text):
    while text not in Path(f'{member.data}.log').read_text():
        time.sleep(0.05)


def times(given):
    print(f'| {given.keys:,} keys of 1 KB | Time |\n|---|---|')
    with closing(Cluster('etcd', ETCD, 1)) as cluster:
        member, file = filled(cluster, given.keys), f'{cluster.directory}/snapshot.db'
        with timed('etcd: `etcdctl snapshot save`'):
            output([GO / 'bin' / 'etcdctl', f'--endpoints={member.address}', 'snapshot', 'save', file])
        member.erase()
        with timed('etcd: `etcdutl snapshot restore`'):
            output([GO / 'bin' / 'etcdutl', 'snapshot', 'restore', file, f'--data-dir={member.data}'])
        with timed('etcd: the start after that'):
            cluster.start()
    with closing(Cluster('KV Server', COMMAND, 1)) as cluster:
        member, location = filled(cluster, given.keys), new_location(cluster)
        member.stop()
        cluster.flags = [location, '--backup-restore=if-empty', '--log-level=info']
        cluster.start()
        with timed('KV Server: a snapshot, compressed and uploaded'):
            await_log(member, 'Saved a snapshot')
        with timed('KV Server: its verification'):
            await_log(member, 'Verified the backup')
        member.erase()
        with timed('KV Server: `etcd backup restore --output`'):
            output([COMMAND, 'backup', 'restore', location, f'--output={cluster.directory}/snapshot.db'])
        with timed('KV Server: from a start without data to the first read'):
            cluster.start()
        load(member, 'get', keys=given.keys, value=1024, total=10_000)


def add_options(options):
    options.add_argument('--only', choices=['cost', 'times'], help='one of the two tables')
    options.add_argument('--rounds', type=int, default=3, help='how often the cost is measured (3)')
    options.add_argument('--seconds', type=int, default=20, help='the duration of each round (20)')
    options.add_argument('--keys', type=int, default=2_000_000, help='the number of keys to restore (2,000,000)')


def run(given):
    build_command()
    for table in cost, times:
        if given.only in (None, table.__name__):
            table(given)
