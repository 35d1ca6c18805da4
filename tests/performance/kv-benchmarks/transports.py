"""The client port and Spring's gRPC server, in the cluster sample. Writes docs/embed/grpc-server.md."""
import copy
from contextlib import closing

import rounds
from common import ONE_KEY, PUT, free_port, grpc
from pages import COLD, Page, digits, duration
from single import Checked, Server, Watched, sample_app

LOADS = {'get': Checked(grpc('Range', ONE_KEY)), 'put': Checked(grpc('Put', PUT)),
         'put with 1,000 watchers, at 100 puts a second': Watched()}


def add_options(options):
    rounds.add_options(options)
    options.add_argument('--java', default='java -Xmx1g', help='the JVM and its options (java -Xmx1g)')


def run(given):
    sample, port = sample_app(given.java), free_port()
    arguments = ['--kv.server.grpc.expose-on-application-server=true',
                 '--spring.grpc.server.address=127.0.0.1', f'--spring.grpc.server.port={port}']
    with closing(Server('the sample', lambda server: sample(server) + arguments, False)) as ours:
        ours.prepare()
        springs = copy.copy(ours)
        springs.address, springs.url = f'127.0.0.1:{port}', f'http://127.0.0.1:{port}'
        for name, load in LOADS.items():
            *sides, warm = rounds.take_turns([rounds.Side(load, each, [ours.process]) for each in (ours, springs)],
                                             given)
            rates = [f'{digits(side[0], 2)}/s' + ('' if warm else COLD) for side in sides]
            Page('docs/embed/grpc-server.md').set('Speed', name, rates + [duration(side[2]) for side in sides])
