"""The start, until the first put, and with keys in the store."""
import base64
import http.client
import json
import statistics
import subprocess
import tempfile
import time

from common import COMMAND, ETCD, build_command, cpu_seconds, megabytes, print_lines

PORT = 23790


def post(connection, method, body):
    connection.request("POST", "/v3/kv/" + method, json.dumps(body))
    response = connection.getresponse()
    content = response.read()
    if response.status != 200:
        raise OSError(content)


def entry(number):
    return {"key": base64.b64encode(b"key-%08d" % number).decode(), "value": base64.b64encode(b"x" * 100).decode()}


class Server:
    """A server on a directory, started until it has acknowledged a put."""

    def __init__(self, program, directory):
        begin = time.monotonic()
        url = f"http://127.0.0.1:{PORT}"
        self.process = subprocess.Popen(
            [program, "--name=m1", f"--data-dir={directory}/data", f"--listen-client-urls={url}",
             f"--advertise-client-urls={url}", f"--log-outputs={directory}/log"])
        while True:
            try:
                self.connection = http.client.HTTPConnection("127.0.0.1", PORT)
                post(self.connection, "put", entry(0))
                break
            except OSError:
                if self.process.poll() is not None:
                    raise
                time.sleep(0.002)
        self.seconds = time.monotonic() - begin

    def stop(self):
        self.connection.close()
        self.process.terminate()
        self.process.wait()


def measure(program, rounds, keys):
    """Medians of: seconds, processor seconds and MB at the first put; the same for a restart with keys."""
    empty, full = [], []
    with tempfile.TemporaryDirectory() as filled:
        server = Server(program, filled)
        for first in range(0, keys, 100):
            puts = [{"requestPut": entry(number)} for number in range(first, min(first + 100, keys))]
            post(server.connection, "txn", {"success": puts})
        server.stop()
        for _ in range(rounds):
            with tempfile.TemporaryDirectory() as directory:
                for results, place in ((empty, directory), (full, filled)):
                    server = Server(program, place)
                    results.append((server.seconds, cpu_seconds(server.process), megabytes(server.process)))
                    server.stop()
    return [statistics.median(column) for results in (empty, full) for column in zip(*results)]


def add_options(options):
    options.add_argument('--rounds', type=int, default=5, help='how often each server is started (5)')
    options.add_argument('--keys', type=int, default=100_000, help='the number of keys in the store (100,000)')


def table(rounds, keys):
    """Yields the lines of the table."""
    etcd, ours = (measure(program, rounds, keys) for program in (ETCD, COMMAND))
    yield "| Until the first put | etcd | KV Server | CPU, etcd | CPU, KV Server | Memory, etcd | Memory, KV Server |"
    yield "|---|" + "---:|" * 6
    for name, first in ("first start", 0), (f"restart with {keys:,} keys", 3):
        figures = [server[first + i] for i in range(3) for server in (etcd, ours)]
        yield "| {} | {:.2f} s | {:.2f} s | {:.2f} s | {:.2f} s | {:.0f} MB | {:.0f} MB |".format(name, *figures)


def run(given):
    build_command()
    print_lines(table(given.rounds, given.keys))
