"""Up to ten million keys of 1 KB on one member, with a heap of 8 GB. Prints lines of JSON."""
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from common import ETCD, GO, TARGET, add_servers, load, megabytes, output, post, servers
from members import Cluster

MAX_ETCD_KEYS = 5_000_000  # about the 8 GB that etcd advises at most
WINDOW_SECONDS = 10
# From the sizing guide in docs/operate/server.md.
SHORT_PAUSES = '-XX:MaxGCPauseMillis=15 -XX:G1NewSizePercent=1 -XX:MaxTenuringThreshold=1 -XX:G1MixedGCCountTarget=96'


def report(member, phase, **figures):
    disk = subprocess.run(['du', '-sm', member.data], capture_output=True, text=True).stdout.split()[0]
    print(json.dumps({'server': member.cluster.name, 'phase': phase, 'memory': megabytes(member.process),
                      'anonymous': megabytes(member.process, 'RssAnon'), 'disk': int(disk), **figures}), flush=True)


def seconds(action, *arguments):
    begin = time.monotonic()
    action(*arguments)
    return time.monotonic() - begin


def snapshot(member):
    file = f'{member.data}.db'
    output([GO / 'bin' / 'etcdctl', f'--endpoints={member.address}', 'snapshot', 'save', file])
    os.remove(file)


def discard_snapshot(member):
    """As a client on another machine. The sync of a file would hold up the disk of the server."""
    call = r"printf '\0\0\0\0\0' | nghttp -nv -w 24 -W 24 -H content-type:application/grpc -d - $0"
    url = f'http://{member.address}/etcdserverpb.Maintenance/Snapshot'
    output(['sh', '-c', call + ' | grep "grpc-status: 0"', url])


def restart(member, keys):
    member.stop(signal.SIGKILL)
    passed = seconds(member.cluster.start)
    check(member, keys)
    report(member, 'restart', keys=keys, seconds=passed)


def check(member, keys):
    count = post(member.address, '/v3/kv/range', {'key': 'AA==', 'range_end': 'AA==', 'count_only': True,
                                                  'serializable': True})['count']
    if int(count) != keys:
        sys.exit(f'{member.name} has {count} of {keys} keys')


def grow(member, first, keys):
    report(member, 'fill', keys=keys, **load(member, 'fill', first=first, keys=keys, value=1024, calls=8))
    load(member, 'get', keys=keys, value=1024, seconds=10)
    report(member, 'get', keys=keys, **load(member, 'get', keys=keys, value=1024, seconds=8))
    report(member, 'list', keys=keys, **load(member, 'list', keys=keys, value=1024, calls=8, seconds=4))
    report(member, 'snapshot', keys=keys, seconds=seconds(snapshot, member))
    restart(member, keys)


def window(member, keys, given, pool):
    gets = pool.submit(load, member, 'get', keys=keys, value=1024, rate=500, seconds=WINDOW_SECONDS)
    puts = load(member, 'put', keys=keys, value=1024, rate=given.rate, seconds=WINDOW_SECONDS)
    return {'put': puts['p99'], 'get': gets.result()['p99'], 'max': puts['max'], 'rate': puts['rate'],
            'cpu': puts['cpu']}


def churn(member, keys, given, pool):
    """Compacts six times, and takes one snapshot."""
    tasks, windows = {}, given.minutes * 60 // WINDOW_SECONDS
    for number in range(windows):
        if number % (windows // 6) == windows // 12:
            request = {'revision': member.status()['header']['revision'], 'physical': True}
            tasks[pool.submit(compact, member, request)] = 'compaction'
        if number == windows // 2:
            tasks[pool.submit(discard_snapshot, member)] = 'snapshot'
        during = sorted({name for task, name in tasks.items() if not task.done()})
        report(member, 'churn', second=number * WINDOW_SECONDS, during=during, **window(member, keys, given, pool))
    for task in tasks:
        task.result()


def compact(member, request):
    post(member.address, '/v3/kv/compaction', request, 1800)


def add_voter(member, keys):
    new = member.cluster.add()
    added = post(member.address, '/v3/cluster/member/add', {'peerURLs': [f'http://{new.peer}'], 'isLearner': True})
    new.start()
    deadline = time.monotonic() + 3600
    while new.process.poll() is None and member.process.poll() is None and time.monotonic() < deadline:
        try:
            post(member.address, '/v3/cluster/member/promote', {'ID': added['member']['ID']})
            break
        except OSError:
            time.sleep(1)
    else:
        sys.exit(f'{new.name} has not become a voter')
    new.await_read()
    check(new, keys)


def join(member, keys, given, pool):
    joining = pool.submit(seconds, add_voter, member, keys)
    while not joining.done():
        try:
            report(member, 'joining', **window(member, keys, given, pool))
        except SystemExit as failure:  # A single server is opened again as a member.
            if 'wrong response' in str(failure):
                raise
            report(member, 'refused', reason=str(failure)[-150:])
            time.sleep(1)
    report(member.cluster.members[1], 'joined', keys=keys, seconds=joining.result())


def add_options(options):
    add_servers(options)
    options.add_argument('--keys', type=int, nargs='+', default=[100_000, 1_000_000, 4_000_000, 10_000_000])
    options.add_argument('--minutes', type=int, default=30, help='the duration of the churn (30); 0 for none')
    options.add_argument('--rate', type=int, default=3_000, help='its puts a second (3,000)')


def run(given):
    needed = 5_000 * given.keys[-1]
    if shutil.disk_usage(TARGET).free < needed:
        sys.exit(f'{TARGET} needs {needed // 10 ** 9} GB of free space')
    os.environ.setdefault('JAVA_OPTS', f'-Xmx8g {SHORT_PAUSES}')
    for name, program in servers(given):
        sizes = [keys for keys in given.keys if program != ETCD or keys <= MAX_ETCD_KEYS]
        with ThreadPoolExecutor(8) as pool, closing(Cluster(name, program, 1)) as cluster:
            cluster.flags, member = [f'--quota-backend-bytes={64 << 30}'], cluster.members[0]
            cluster.start()
            for first, keys in zip([0, *sizes], sizes):
                grow(member, first, keys)
            if program != ETCD and given.minutes:
                churn(member, sizes[-1], given, pool)
                restart(member, sizes[-1])
                join(member, sizes[-1], given, pool)
