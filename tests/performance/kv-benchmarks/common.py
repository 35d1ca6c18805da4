"""Common functions of the benchmark scripts: building and starting servers, requests, and tables."""
import json
import os
import socket
import ssl
import statistics
import subprocess
import sys
import time
import urllib.request
from contextlib import contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
GO = ROOT / 'tests' / 'system' / 'kv-conformance' / 'etcd'
ETCD = GO / 'bin' / 'etcd'
# KV_COMMAND selects another build.
COMMAND = Path(os.environ.get('KV_COMMAND', ROOT / 'modules/server/kv-etcd/target/etcd/bin/etcd'))
TARGET = ROOT / 'tests' / 'performance' / 'kv-benchmarks' / 'target'
# A JVM is warm if its JIT compilers work for less than this share of a run.
WARM = 0.2


def build_etcd():
    """Builds etcd, and the load generator."""
    subprocess.run(['go', 'build', '-o', 'bin/', './...'], cwd=GO, check=True,
                   env={**os.environ, 'GOEXPERIMENT': 'nojsonv2'})
    TARGET.mkdir(exist_ok=True)


def build_command():
    """Builds the command of this server unless it exists."""
    if not COMMAND.exists():
        package('modules/server/kv-etcd')


def add_servers(options):
    options.add_argument('--server', action='append', metavar='etcd|ours|PROGRAM', help='what to run (etcd and ours)')


def servers(given):
    """The names and programs that the options ask for."""
    build_command()
    known = {'etcd': ('etcd', ETCD), 'ours': ('KV Server', COMMAND)}
    return [known.get(name, (name, name)) for name in given.server or known]


def package(module):
    subprocess.run(['./mvnw', '-q', '-ntp', '-Dmaven.test.skip=true', '-pl', module, '-am', 'package'], cwd=ROOT,
                   check=True)


def free_port():
    with socket.socket() as probe:
        probe.bind(('127.0.0.1', 0))
        return probe.getsockname()[1]


def cpu_seconds(process):
    """Reads the clock that clock_getcpuclockid names, which is finer than the ticks in /proc."""
    return time.clock_gettime(~process.pid << 3 | 2)


def megabytes(process, kind='VmRSS'):
    return int(Path(f'/proc/{process.pid}/status').read_text().partition(f'{kind}:')[2].split()[0]) // 1024


@contextmanager
def running(command):
    """Provides a process, which is killed at the end of the block."""
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            yield process
        finally:
            process.kill()


def output(command):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True)
    if done.returncode:
        sys.exit(f'{command}: {done.stdout}{done.stderr}')
    return done.stdout


@contextmanager
def timed(row):
    """Prints the duration of a block as the row of a table."""
    begin = time.monotonic()
    yield
    print(f'| {row} | {time.monotonic() - begin:.1f} s |', flush=True)


def medians(rounds):
    """The median of each figure."""
    return [statistics.median(figure) for figure in zip(*rounds)]


def digits(number, count=3):
    return f'{float(f"{number:.{count}g}"):,.12g}'


def duration(seconds):
    unit, size = next((each for each in (('s', 1), ('ms', 1e-3), ('µs', 1e-6)) if seconds >= each[1]), ('ns', 1e-9))
    return f'{digits(seconds / size, 2)} {unit}'


def factor(ratio):
    """How many times better KV Server is. A loss is bold."""
    text = digits(ratio, 2)
    return f'**{text}×**' if text.startswith('0') else f'{text}×'


def rate_cells(ours, theirs):
    """The cells of a row, from the rate, p99 and processor time of both sides. Times are in seconds."""
    return [f'{digits(ours[0])}/s', f'{digits(theirs[0])}/s', factor(ours[0] / theirs[0]),
            *(f'{duration(ours[i])} / {duration(theirs[i])}' for i in (1, 2))]


def print_row(*cells):
    print('| ' + ' | '.join(cells) + ' |', flush=True)


def print_lines(lines):
    for line in lines:
        print(line, flush=True)


def load(member, operation, **flags):
    """Returns the figures of the program load, and the processor time of the server: in all, and for each call."""
    before = cpu_seconds(member.process)
    arguments = [f'-{name}={value}' for name, value in flags.items()]
    figures = json.loads(output([GO / 'bin' / 'load', *arguments, operation, member.address]))
    seconds = cpu_seconds(member.process) - before
    return {**figures, 'cpu': seconds, 'micros': 1e6 * seconds / figures['count']}


def post(address, path, body, timeout=30, certificate=None):
    """Sends a request to the JSON gateway, over TLS if the server has a certificate. Raises an OSError if it fails."""
    with open_url(address, path, json.dumps(body).encode(), timeout, certificate) as response:
        return json.load(response)


def open_url(address, path, body, timeout, certificate):
    scheme, context = ('https', ssl.create_default_context(cafile=certificate)) if certificate else ('http', None)
    return urllib.request.urlopen(f'{scheme}://{address}{path}', body, timeout, context=context)


def field(number, content):
    """A field of a message: bytes, or another message."""
    length = len(content)
    size = bytes([length]) if length < 128 else bytes([length & 127 | 128, length >> 7])
    return bytes([number << 3 | 2]) + size + content


KEY = b'load/' + 59 * b'0'  # the first one that the program load writes
PUT = field(1, KEY) + field(2, 256 * b'v')
