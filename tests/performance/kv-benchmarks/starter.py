"""What the starter adds to the start of an empty web application with the Actuator, and its first calls."""
import os
import statistics
import subprocess
import sys
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path

from common import PUT, ROOT, TARGET, cpu_seconds, free_port, medians, megabytes, output, post, print_lines

SOURCE = TARGET.parent / 'empty-app'
BUILT = TARGET / 'empty-app'
# KV_REPOSITORY selects the starters in another local Maven repository, such as those of an earlier build.
REPOSITORY = os.environ.get('KV_REPOSITORY')


def maven(*arguments):
    """Maven adds the arguments in the variable MAVEN_ARGS, which can name another local repository."""
    local = [f'-Dmaven.repo.local={REPOSITORY}'] if REPOSITORY else []
    subprocess.run(['./mvnw', '-q', '-ntp', *local, *arguments], cwd=ROOT, check=True)


@cache
def class_path(profile):
    file = BUILT / 'class-path'
    maven('-f', SOURCE, '-P', profile, 'dependency:build-classpath', '-DincludeScope=runtime',
          f'-Dmdep.outputFile={file}')
    return f'{BUILT}:{file.read_text()}'


@cache
def install() -> None:
    if not REPOSITORY:
        maven('-Dmaven.test.skip=true', '-pl', ':kv-spring-boot-starter-rocksdb', '-am', 'install')


@cache
def build(main: str, libraries: str = '') -> str:
    """Compiles an application, and returns its class path with the starter for a data directory.

    The libraries are named by a further profile of the application's POM.
    """
    install()
    path: str = class_path(f'rocksdb,{libraries}' if libraries else 'rocksdb')
    output(['javac', '-proc:none', '-cp', path, '-d', BUILT, SOURCE / f'{main}.java'])
    return path


def await_line(process, word):
    """Returns the numbers after a word, in the next line of the log that has it."""
    for line in process.stdout:
        if word in line:
            return [int(number) for number in line.partition(word)[2].split()]
    sys.exit(f'The application has ended: {" ".join(process.args)}')


def cpu_without_compilers(process):
    """The seconds of all living threads except the JVM's compilers, which are still busy with the code of the start."""
    nanos = 0
    for thread in Path(f'/proc/{process.pid}/task').iterdir():
        with suppress(FileNotFoundError, ProcessLookupError):
            if 'Compiler' not in (thread / 'comm').read_text():
                nanos += int((thread / 'schedstat').read_text().split()[0])
    return nanos / 1e9


@contextmanager
def application(path, starts, *options):
    """Provides the process and the address of its KV server, and appends the figures of the start to a list."""
    address = f'127.0.0.1:{free_port()}'
    command = ['java', *options, '-cp', path, 'dev.kvserver.empty.EmptyApplication', '--server.port=0',
               f'--kv.server.listen.addresses={address}', '--kv.server.store.type=memory', '--kv.server.mode=standalone']
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            counts = await_line(process, 'Counted')
            starts.append([cpu_seconds(process), *counts])
            yield process, address
        finally:
            process.kill()


def put_with_template(process, _):
    print(file=process.stdin, flush=True)
    await_line(process, 'Written')


def put_with_grpc(_, address):
    body = b'\0' + len(PUT).to_bytes(4, 'big') + PUT
    subprocess.run(['curl', '-sSf', '--http2-prior-knowledge', '-H', 'content-type: application/grpc', '--data-binary',
                    '@-', f'http://{address}/etcdserverpb.KV/Put'], input=body, stdout=subprocess.DEVNULL, check=True)


def put_with_json(_, address):
    post(address, '/v3/kv/put', {'key': 'a2V5'})


PUTS = {'`KvTemplate`': put_with_template, 'gRPC': put_with_grpc, 'JSON': put_with_json}


def resident_megabytes(path):
    with application(path, [], '-Xmx256m') as (process, _):
        return megabytes(process)


def jar_megabytes(path):
    return sum(Path(entry).stat().st_size for entry in path.split(':') if entry.endswith('.jar')) / 1e6


def size_rows(paths, rounds):
    resident = medians([resident_megabytes(path) for path in paths] for _ in range(rounds))
    for name, (before, after) in ('Resident memory, heap of 256 MB', resident), ('Jars', map(jar_megabytes, paths)):
        yield f'| {name} | {before:.0f} MB | {after:.0f} MB | {100 * (after / before - 1):.0f} % |'


def table(plain_path, starter_path, rounds):
    """Yields the lines of the table. Each first put has a process of its own."""
    plain, starter, puts = [], [], {name: [] for name in PUTS}
    for name in rounds * list(PUTS):
        with application(plain_path, plain):
            pass
        with application(starter_path, starter) as (process, address):
            before = cpu_without_compilers(process)
            PUTS[name](process, address)
            puts[name].append(cpu_without_compilers(process) - before)
    yield '| | Without the starter | With the starter | Added |'
    yield '|---|' + '---:|' * 3
    rows = ('CPU of the start', '{:.1f} s'), ('Classes', '{:,.0f}'), ('Bean definitions', '{:.0f}')
    for (name, cell), before, after in zip(rows, medians(plain), medians(starter)):
        yield f'| {name} | {cell.format(before)} | {cell.format(after)} | {100 * (after / before - 1):.0f} % |'
    yield from size_rows((plain_path, starter_path), rounds)
    for name, seconds in puts.items():
        yield f'| CPU of the first put, {name} | | {statistics.median(seconds):.2f} s | |'


def add_options(options):
    options.add_argument('--rounds', type=int, default=3, help='how often each first put is measured (3)')


def run(given):
    build('EmptyApplication')
    print_lines(table(class_path('!starter'), class_path('starter'), given.rounds))
