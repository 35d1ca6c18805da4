"""The client port, Spring's gRPC server, and a service there that does no work. Writes docs/embed/grpc-server.md."""
from contextlib import closing

import rounds
from common import ONE_KEY, PUT, H2load, grpc
from pages import COLD, Page, digits, duration
from single import EXPOSE, Application, Checked, Watched

GET = grpc('Range', ONE_KEY)
CONSTANT = H2load('/Constant/Range', GET.body, *GET.arguments)


def set_row(name, ours, springs, warm):
    """The figures of the client port can be None."""
    sides = ours, springs
    rates = [f'{digits(side[0], 2)}/s' + ('' if warm else COLD) if side else '' for side in sides]
    Page('docs/embed/grpc-server.md').set('Speed', name, rates + [duration(side[2]) if side else '' for side in sides])


def add_options(options):
    rounds.add_options(options)


def run(given):
    def measure(*loads):
        return rounds.take_turns([rounds.Side(load, server, [ours.process]) for load, server in loads], given)

    with closing(Application(EXPOSE, '--spring.profiles.active=constant')) as ours:
        ours.prepare()
        springs = ours.on_springs_server()
        *gets, constant, warm = measure((Checked(GET), ours), (Checked(GET), springs), (CONSTANT, springs))
        set_row('get', *gets, warm)
        set_row('a service that returns a constant', None, constant, warm)
        for name, load in (('put', Checked(grpc('Put', PUT))),
                           ('put with 1,000 watchers, at 100 puts a second', Watched())):
            set_row(name, *measure((load, ours), (load, springs)))
