"""The client port and Spring's gRPC server, in one process of the sample application."""
import copy
from contextlib import closing

from common import free_port, medians
from single import MEASURES, Server, measure, sample_app

WARM_UP_CALLS = {'get': 600_000, 'put': 300_000, 'event, 1,000 watchers and 100 puts a second': 1_000}


def add_options(options):
    options.add_argument('--rounds', type=int, default=3, help='how often each measure is taken (3)')
    options.add_argument('--scale', type=float, default=0.4, help='how long each takes: 1 for 10 seconds (0.4)')
    options.add_argument('--java', default='java -Xmx1g', help='the JVM and its options (java -Xmx1g)')


def warm_up(server, name):
    """The JIT compiler needs more calls for grpc-java than the warm-up of a measure makes."""
    calls = 0
    while calls < WARM_UP_CALLS[name]:
        calls += MEASURES[name].run(server, 0.5)[0]


def run(given):
    sample, port = sample_app(given.java), free_port()
    arguments = ['--kv.server.grpc.expose-on-application-server=true',
                 '--spring.grpc.server.address=127.0.0.1', f'--spring.grpc.server.port={port}']
    with closing(Server('the sample', lambda server: sample(server) + arguments, False)) as ours:
        ours.prepare()
        springs = copy.copy(ours)
        springs.url = f'http://127.0.0.1:{port}'
        print("| Operation | Client port | Spring's server | CPU, client port | CPU, Spring's server |")
        print('|---|' + '---:|' * 4)
        for name in WARM_UP_CALLS:
            warm_up(springs, name)
            rounds = [[measure(server, MEASURES[name], given.scale) for server in (ours, springs)]
                      for _ in range(given.rounds)]
            left, right = map(medians, zip(*rounds))
            print(f'| {name} | {left[0]:,.0f}/s | {right[0]:,.0f}/s | {left[2]:,.1f} µs | {right[2]:,.1f} µs |',
                  flush=True)
