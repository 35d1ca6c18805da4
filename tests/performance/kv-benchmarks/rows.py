"""The rows of the benchmark "width": which calls each set-up gets, with sizes that are drawn from a seed."""
from dataclasses import dataclass, field, replace
from random import Random

Flags = dict[str, int | str]


@dataclass(frozen=True)
class Call:
    """A run of the program "load" or "calls"."""

    operation: str
    flags: Flags = field(default_factory=dict)
    program: str = 'calls'


@dataclass(frozen=True)
class Row:
    """A call, the calls that write its data once for each server, and one that stays open during the row."""

    name: str
    call: Call
    data: tuple[Call, ...] = ()
    beside: Call | None = None


class Rows:
    """Within a set-up, the reads come first, so that they do not depend on how much the faster server has written."""

    def __init__(self, seed: int, history: int) -> None:
        dice = Random(seed)

        def keys(name: str, count: int, value: int) -> Flags:
            """Each size varies by a quarter, and the prefix has up to four folders."""
            folders = ''.join(f'{dice.getrandbits(4 * dice.randint(2, 12)):x}/' for _ in range(dice.randint(0, 3)))
            return {'prefix': f'{name}/{folders}', 'keys': round(count * dice.uniform(0.75, 1.25)),
                    'value': round(value * dice.uniform(0.75, 1.25))}

        self.few, self.many, self.huge = keys('few', 1000, 100), keys('many', 100_000, 200), keys('huge', 40, 300_000)
        self.history, self.written = keys('history', history, 1000), keys('written', 10_000, 200)
        self.large = keys('large', 100, 100_000)
        self.hot: Flags = {'keys': 100 * dice.randint(50, 150), 'value': 8 * dice.randint(16, 48)}
        self.watchers, self.page = dice.randint(400, 500), dice.randint(400, 600)
        # With the default history, there are about 1,100 keys in each of 300 folders.
        self.batched: Flags = {'count': 300, 'keys': 300 * round(history * dice.uniform(0.05, 0.06)), 'value': 100}

    @staticmethod
    def on(data: Flags, name: str, operation: str, fill: str = 'fill', **flags: int | str) -> Row:
        return Row(name, Call(operation, data | flags), (Call(fill, data),))

    @staticmethod
    def old(data: Flags, name: str, operation: str) -> Row:
        """All keys are overwritten after the revision that is read."""
        return Row(name, Call(operation, data), (Call('fill', data), Call('fill', data | {'calls': 1})))

    def load(self, name: str, operation: str, fill: str = 'fill', **flags: int) -> Row:
        return Row(name, Call(operation, self.hot | flags, 'load'), (Call(fill, self.hot | {'calls': 8}, 'load'),))

    def write(self, name: str, operation: str, **flags: int) -> Row:
        return Row(name, Call(operation, self.written | flags))

    def catching_up(self, name: str, operation: str, **flags: int | str) -> Row:
        return self.on(self.history, name, operation, 'history', **flags)

    def resume(self) -> Row:
        return self.catching_up('500 watchers resume on one stream', 'resume-keys', count=self.watchers)

    def replay_keys(self) -> Row:
        return self.catching_up('replay of 500 keys', 'replay-keys', count=self.watchers)

    def replay_folders(self, name: str, fill: str) -> Row:
        return self.on(self.batched | {'prefix': f'{fill}/'}, f'replay of 300 prefixes, {name}', 'replay-folders', fill)

    def pages(self) -> Row:
        return self.on(self.many, '100,000 keys in pages, during writes', 'pages', count=self.page)

    def basics(self) -> list[Row]:
        return [self.load('get', 'get'), self.resume(), self.write('lock', 'lock', count=1000, calls=16),
                self.load('put', 'put')]

    def in_memory(self) -> list[Row]:
        return [self.replay_keys(), *self.basics()]

    def puts(self) -> list[Row]:
        return [self.load('put', 'put')]

    def small_get(self) -> list[Row]:
        return [self.load('get, 16 callers', 'get', calls=16)]

    def small_put(self) -> list[Row]:
        return [self.load('put, 16 callers', 'put', calls=16)]

    def small_calls(self) -> list[Row]:
        return [*self.small_get(), *self.small_put()]

    def gets(self) -> list[Row]:
        return [self.load('get', 'get'), self.load('get, one at a time', 'get', calls=1)]

    def guarded(self) -> list[Row]:
        return [*self.small_get(), self.write('renewal of 100 leases', 'keep-alive', count=100)]

    def intercepted(self) -> list[Row]:
        return [*self.small_calls(), self.load('put for 1,000 watchers', 'put', calls=16, watchers=1000)]

    def secured(self) -> list[Row]:
        return [*self.small_get(), self.write('lock', 'lock', count=1000, calls=16),
                self.write('lock of the lock service', 'lock-service', count=1000, calls=16)]

    def rechecked(self) -> list[Row]:
        watchers = Call('hold-watchers', {'count': 10_000, 'streams': 1000})
        rows = [*self.small_get(), Row('an idle second', Call('idle'))]
        return [replace(row, name=f'{row.name}, beside 10,000 watchers', beside=watchers) for row in rows]

    def one_member(self) -> list[Row]:
        return [
            self.load('get', 'get'),
            self.load('get, one at a time', 'get', calls=1),
            self.on(self.huge, 'get of 300 KB', 'get', calls=4),
            self.on(self.few, 'list of 1,000 keys', 'list', calls=2),
            self.on(self.many, 'list of 100,000 keys', 'list'),
            self.on(self.many, '100,000 keys without values', 'list-keys'),
            self.on(self.many, 'count of 100,000 keys', 'count'),
            self.on(self.few, '1,000 keys sorted by value', 'sort', calls=2),
            self.on(self.many, '100,000 keys sorted by value', 'sort'),
            self.old(self.few, '1,000 keys at an old revision', 'list-old'),
            self.old(self.many, '100,000 keys at an old revision', 'list-old'),
            self.old(self.many, '100,000 keys at an old revision, without values', 'list-old-keys'),
            self.on(self.few, 'JSON get', 'json-get', calls=16),
            self.on(self.few, 'JSON list of 1,000 keys', 'json-list', calls=2),
            *self.watches(),
            self.on(self.many, 'hash of the store', 'hash'),
            self.on(self.many, 'saving a snapshot', 'snapshot'),
            self.write('status', 'status', calls=4),
            self.write('/metrics', 'metrics'),
            self.write('/health', 'health', calls=4),
            self.pages(),
            self.replay_folders('written in batches', 'batches'),
            self.replay_folders('written in batches that mix them', 'mixed-batches'),
            self.replay_folders('deleted at once', 'deleted-batches'),
            *self.writes()]

    def watches(self) -> list[Row]:
        return [
            self.resume(),
            self.catching_up('500 watchers of prefixes resume on one stream', 'resume-ranges', count=self.watchers),
            self.catching_up('50 streams resume one watcher each', 'resume-keys', count=50, streams=50),
            self.catching_up('replay of one key', 'replay-keys'),
            self.replay_keys(),
            self.catching_up('replay of 500 keys, created in turn', 'replay-keys', count=self.watchers,
                             **{'in-turn': 'true'}),
            self.catching_up('replay of 500 keys on 50 streams', 'replay-keys', count=self.watchers, streams=50),
            self.catching_up('replay of a prefix', 'replay'),
            self.catching_up('replay of a prefix, with previous values', 'replay-prev'),
            self.catching_up('replay of a prefix on 8 streams, from different revisions', 'replay', count=8, streams=8),
            self.catching_up('replay of a prefix as JSON', 'json-replay'),
            self.catching_up('replay of a prefix over a WebSocket', 'websocket-replay'),
            self.write('creating and cancelling a watcher', 'create-watch', calls=16),
            self.write('creating and cancelling 500 watchers', 'create-watch', count=self.watchers)]

    def writes(self) -> list[Row]:
        return [
            self.load('put', 'put'),
            self.load('put, one at a time', 'put', calls=1),
            Row('put of 100 KB', Call('put', self.large | {'calls': 4})),
            self.write('JSON put', 'json-put', calls=16),
            self.load('put for 1,000 watchers', 'put', calls=16, watchers=1000),
            self.load('update that compares the revision', 'update'),
            self.write('transaction of 100 puts', 'txn', count=100, calls=4),
            self.write('writing and deleting 100 keys', 'delete', count=100, calls=4),
            self.write('lease with one key', 'lease', calls=16),
            self.write('lease with 100 keys', 'lease', count=100, calls=4),
            self.write('renewal of 100 leases', 'keep-alive', count=100),
            self.write('lock', 'lock', count=1000, calls=16),
            self.write('election of 8 candidates', 'election', calls=8)]

    @staticmethod
    def handshakes() -> list[Row]:
        return [Row('new connection', Call('connect', {'tls': 'true', 'calls': 4}))]

    def with_tls(self) -> list[Row]:
        user: Flags = {'tls': 'true', 'user': 'user'}
        return [*self.handshakes(),
                self.on(self.few | user, 'get with a JWT', 'get', calls=32),
                self.on(self.huge | user, 'get of 300 KB', 'get', calls=4)]

    def beside_kine(self) -> list[Row]:
        return [self.load('get', 'get', 'create'), self.load('get, one at a time', 'get', 'create', calls=1),
                self.load('update', 'update', 'create'),
                self.load('update, one at a time', 'update', 'create', calls=1)]

    def on_a_database(self) -> list[Row]:
        return [self.resume(), self.write('lock, one at a time', 'lock'), self.load('put', 'put')]

    def v2(self) -> list[Row]:
        return [self.on(self.few, 'get', 'v2-get', 'v2-fill', calls=16),
                self.on(self.few, 'list of 1,000 keys', 'v2-list', 'v2-fill'),
                self.write('set', 'v2-set', calls=16)]
