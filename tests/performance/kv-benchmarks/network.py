"""Proxies between the members of a cluster, which lose and delay messages, or refuse connections."""
import os
import queue
import socket
import threading
import time
from contextlib import suppress
from pathlib import Path

from common import free_port


def in_background(task, *arguments):
    """Runs a task that ends with an OSError when one of its sockets is closed."""
    def run():
        with suppress(OSError):
            task(*arguments)
    threading.Thread(target=run, daemon=True).start()


def shut(*sockets):
    """Unlike close, this also wakes up the threads that wait for them."""
    for each in sockets:
        with suppress(OSError):
            each.shutdown(socket.SHUT_RDWR)


class Network:
    """Each member advertises the address of a proxy. Messages on a lost path never arrive."""

    def __init__(self, members):
        self.members = members
        self.delay = 0  # seconds in each direction
        self.is_lost = lambda sender, receiver: False
        self.sockets = {}  # of the proxy of each member

    def add(self, member):
        listener = socket.create_server(('127.0.0.1', free_port()))
        member.peer = f'127.0.0.1:{listener.getsockname()[1]}'
        self.sockets[member] = [listener]
        in_background(self.accept, listener, member)

    def refuse(self, member):
        """Closes the connections to a member and refuses new ones. Those that it opens remain."""
        shut(*self.sockets[member])

    def close(self):
        for member in self.sockets:
            self.refuse(member)

    def accept(self, listener, member):
        with listener:
            while True:
                in_background(self.forward, listener.accept()[0], member)

    def forward(self, client, member):
        host, port = member.listening.split(':')
        with client, socket.create_connection((host, int(port))) as server:
            self.sockets[member] += client, server
            origin = self.owner(client.getpeername()[1], client.getsockname()[1])
            in_background(self.copy, server, client, member, origin)
            self.copy(client, server, origin, member)

    def owner(self, port, proxy_port):
        """The member that has opened a connection. All of them have the same IP address."""
        rows = [line.split() for table in ('tcp', 'tcp6') for path in [Path('/proc/net', table)] if path.exists()
                for line in path.read_text().splitlines()]
        names = [f'socket:[{row[9]}]' for row in rows
                 if row[1].endswith(f':{port:04X}') and row[2].endswith(f':{proxy_port:04X}')]
        for member in self.members:
            for descriptor in Path(f'/proc/{member.process.pid}/fd').glob('*') if member.process else []:
                with suppress(OSError):
                    if os.readlink(descriptor) in names:
                        return member
        raise OSError('the connection has been closed')

    def copy(self, source, sink, sender, receiver):
        transit = queue.SimpleQueue()

        def read():
            try:
                while chunk := source.recv(1 << 16):
                    transit.put((time.monotonic() + self.delay, chunk))
            finally:
                transit.put((0, b''))

        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        in_background(read)
        try:
            while (next_chunk := transit.get())[1]:
                due, chunk = next_chunk
                time.sleep(max(0, due - time.monotonic()))
                if not self.is_lost(sender, receiver):
                    sink.sendall(chunk)
        finally:
            if not self.is_lost(sender, receiver):
                shut(source, sink)
