package dev.kvserver.server.internal.service.watch;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;

import static org.assertj.core.api.Assertions.assertThat;

/** Counts the changes that are read from the storage for watchers that are behind. */
class CatchUpCostTests {

	private static final int HISTORY = 20_000;

	private final AtomicLong reads = new AtomicLong();

	/** The reads whose change does not directly follow that of the previous one. */
	private long jumps;

	private long latest;

	private final WatchFixture fixture = new WatchFixture(Fixtures.WATCH_OPTIONS,
			counting(Storage.class, new MemoryStorage()));

	private <T> T counting(Class<T> type, Object target) {
		return type
			.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, (proxy, method, arguments) -> {
				Object result = method.invoke(target, arguments);
				switch (method.getName()) {
					case "get", "next" -> this.reads.incrementAndGet();
					case "getAll" -> count((List<?>) arguments[1]);
					default -> {
					}
				}
				return (result instanceof Storage.Scan) ? counting(Storage.Scan.class, result) : result;
			}));
	}

	private void count(List<?> keys) {
		for (Object key : keys) {
			long revision = Revision.decode((byte[]) key).main();
			this.jumps += (revision == this.latest + 1) ? 0 : 1;
			this.latest = revision;
			this.reads.incrementAndGet();
		}
	}

	/** Changes 200 keys at random. */
	private void writeBusyKeys() {
		SplittableRandom random = new SplittableRandom(1);
		for (int i = 0; i < HISTORY; i++) {
			this.fixture.put("k" + random.nextInt(200), "v".repeat(1_000));
		}
		this.fixture.run();
		this.reads.set(0);
	}

	/** Watches each of the busy keys from the start. */
	private WatchFixture.Client replayBusyKeys() {
		writeBusyKeys();
		WatchFixture.Client client = this.fixture.client();
		IntStream.range(0, 200).forEach((i) -> client.send(WatchFixture.watch("k" + i).setStartRevision(1)));
		return client;
	}

	/** Gives each put a key of its own, whose number is its revision. */
	private void write(String prefix) {
		for (int i = 0; i < HISTORY; i++) {
			this.fixture.put(prefix + (this.fixture.store.revision() + 1), "value");
		}
		this.fixture.run();
		this.reads.set(0);
	}

	private static List<Long> revisions(List<WatchResponse> responses) {
		return responses.stream()
			.flatMap((response) -> response.getEventsList().stream())
			.map((event) -> event.getKv().getModRevision())
			.toList();
	}

	@Test
	void watchersOfOneStreamReadOnlyWhatTheyHaveMissed() {
		write("k");
		WatchFixture.Client client = this.fixture.client();
		List<Long> missed = LongStream.range(1, 500).map((i) -> 40 * i).boxed().toList();
		missed.forEach((revision) -> client.send(WatchFixture.watch("k" + revision).setStartRevision(revision)));
		assertThat(revisions(client.run())).containsExactlyInAnyOrderElementsOf(missed);
		assertThat(this.reads).hasValue(missed.size());
	}

	@Test
	void watchersOfBusyKeysReadTheHistoryOnceAndInOrder() {
		List<WatchResponse> responses = replayBusyKeys().run();
		assertThat(revisions(responses).stream().sorted()).isEqualTo(LongStream.range(2, 2 + HISTORY).boxed().toList());
		assertThat(responses.stream().collect(Collectors.groupingBy(WatchResponse::getWatchId)).values())
			.allSatisfy((ofWatcher) -> assertThat(revisions(ofWatcher)).isSorted());
		assertThat(this.reads).hasValue(HISTORY);
		assertThat(this.jumps).isLessThan(HISTORY / 100);
	}

	/** etcd's client creates each watcher only when the previous one is confirmed. */
	@Test
	void watchersThatAreCreatedInTurnShareTheirReads() {
		writeBusyKeys();
		WatchFixture.Client client = this.fixture.client();
		for (int i = 0; i < 200; i++) {
			client.send(WatchFixture.watch("k" + i).setStartRevision(1));
			this.fixture.runWithoutWaiting();
		}
		assertThat(this.fixture.loop.idleNanos()).isLessThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
		assertThat(revisions(client.run())).hasSize(HISTORY).doesNotHaveDuplicates();
		assertThat(this.reads).hasValue(HISTORY);
		assertThat(this.jumps).isLessThan(HISTORY / 10);
	}

	@Test
	void watcherThatHasMissedLittleDoesNotWaitForThoseThatShareItsRead() {
		WatchFixture.Client replaying = replayBusyKeys();
		this.fixture.runWithoutWaiting();
		this.fixture.endWaiting();
		this.fixture.loop.doWork();
		long missed = this.fixture.put("recent", "");
		WatchFixture.Client recent = this.fixture.client();
		recent.send(WatchFixture.watch("recent").setStartRevision(missed));
		this.fixture.loop.doWork();
		assertThat(revisions(recent.sink.take())).containsExactly(missed);
		assertThat(revisions(replaying.sink.take())).hasSizeBetween(1, HISTORY / 5);
	}

	@Test
	void streamThatIsNotReadGetsOneChunkForAllItsWatchers() {
		WatchFixture.Client client = replayBusyKeys();
		client.sink.setWindow(10_000);
		assertThat(client.run().stream().mapToLong(WatchResponse::getSerializedSize).sum()).isBetween(10_000L,
				1L << 20);
	}

	@Test
	void quietPrefixOfManyKeysReadsOnlyWhatItHasMissed() {
		write("quiet/");
		long missed = this.fixture.put("quiet/7", "changed");
		write("busy/");
		for (int i = 0; i < 50; i++) {
			assertThat(revisions(
					this.fixture.client().create(WatchFixture.watch("quiet/", "quiet0").setStartRevision(missed))))
				.containsExactly(missed);
		}
		assertThat(this.reads.get()).isBetween(1L, 50L);
	}

	@Test
	void watchersOfABusyRangeShareOneScan() {
		write("k");
		List<WatchFixture.Client> clients = IntStream.range(0, 5).mapToObj((i) -> this.fixture.client()).toList();
		clients.forEach((client) -> client.send(WatchFixture.watchAll().setStartRevision(1)));
		for (WatchFixture.Client client : clients) {
			assertThat(revisions(client.run())).isEqualTo(LongStream.range(2, 2 + HISTORY).boxed().toList());
		}
		assertThat(this.reads.get()).isBetween((long) HISTORY, HISTORY + 100L);
	}

	@Test
	void busyPrefixIsNoLongerScannedWhereItIsQuiet() {
		write("a/");
		write("b/");
		long last = this.fixture.put("a/last", "");
		List<Long> received = revisions(
				this.fixture.client().create(WatchFixture.watch("a/", "a0").setStartRevision(1)));
		assertThat(received)
			.isEqualTo(LongStream.concat(LongStream.range(2, 2 + HISTORY), LongStream.of(last)).boxed().toList());
		assertThat(this.reads.get()).isLessThan(HISTORY + 2_000);
	}

	/**
	 * Writes keys under prefixes in transactions of 100 puts. A transaction either fills
	 * one prefix, or writes to all of them in turn.
	 */
	private void writeBatches(int prefixes, int keysEach, boolean interleaved) {
		for (int first = 0; first < prefixes * keysEach; first += 100) {
			WriteTxn txn = this.fixture.store.begin();
			for (int i = first; i < first + 100; i++) {
				int prefix = interleaved ? i % prefixes : i / keysEach;
				txn.put(WatchFixture.bytes(prefix + "/" + Integer.reverse(i)), WatchFixture.bytes("value"), 0);
			}
			this.fixture.commit(txn);
		}
		this.fixture.run();
		this.reads.set(0);
	}

	private static WatchCreateRequest.Builder watchPrefix(int prefix, long from) {
		return WatchFixture.watch(prefix + "/", prefix + "0").setStartRevision(from);
	}

	private static void assertEachKeyOnceAndInOrder(List<WatchResponse> responses, int watchers, int keysEach) {
		assertThat(responses.stream().collect(Collectors.groupingBy(WatchResponse::getWatchId)).values())
			.hasSize(watchers)
			.allSatisfy((ofWatcher) -> {
				assertThat(revisions(ofWatcher)).hasSize(keysEach).isSorted();
				assertThat(ofWatcher.stream()
					.flatMap((response) -> response.getEventsList().stream())
					.map((event) -> event.getKv().getKey())
					.distinct()
					.count()).isEqualTo(keysEach);
			});
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void watchersOfBatchedWritesReadTheHistoryOnce(boolean interleaved) {
		writeBatches(30, 1_100, interleaved);
		WatchFixture.Client client = this.fixture.client();
		IntStream.range(0, 30).forEach((prefix) -> client.send(watchPrefix(prefix, 1)));

		assertEachKeyOnceAndInOrder(client.run(), 30, 1_100);
		assertThat(this.reads.get()).isLessThan(30 * 1_100 + 1_000);
		assertThat(this.jumps).isLessThan(1_000);
	}

	/** The prefix has more changed keys than one read keeps in memory. */
	@Test
	void watcherOfASmallShareOfBatchedWritesDoesNotReadTheOthers() {
		writeBatches(12, 9_000, true);

		assertEachKeyOnceAndInOrder(this.fixture.client().create(watchPrefix(7, 1)), 1, 9_000);
		assertThat(this.reads.get()).isLessThan(2 * 9_000);
	}

	@ParameterizedTest
	@CsvSource({ "30,1100,false", "6,9000,false", "6,9000,true" })
	void watchersReadOnlyTheirPartOfALargeDeletion(int prefixes, int keysEach, boolean inSteps) {
		WatchFixture deleting = inSteps ? new WatchFixture(WatchFixture.smallBounds(1 << 10, 1_000, 1 << 20),
				counting(Storage.class, new MemoryStorage())) : this.fixture;
		List<String> keys = IntStream.range(0, prefixes * keysEach)
			.mapToObj((i) -> i / keysEach + "/" + i)
			.sorted()
			.toList();
		WriteTxn puts = deleting.store.begin();
		keys.forEach((key) -> puts.put(WatchFixture.bytes(key), new byte[0], 0));
		deleting.commit(puts);
		WriteTxn deletes = deleting.store.begin();
		keys.forEach((key) -> WatchFixture.delete(deletes, key));
		long deleted = deleting.commit(deletes);
		deleting.run();
		this.reads.set(0);

		for (int prefix = 0; prefix < prefixes; prefix++) {
			assertEachKeyOnceAndInOrder(deleting.client().create(watchPrefix(prefix, deleted).setFragment(inSteps)), 1,
					keysEach);
		}
		assertThat(this.reads.get()).isLessThan(4L * keys.size());
	}

	@Test
	void liveEventDoesNotWaitForAWatcherThatIsBehind() {
		write("k");
		WatchFixture.Client live = this.fixture.client();
		live.create(WatchFixture.watch("live"));
		WatchFixture.Client behind = this.fixture.client();
		behind.send(WatchFixture.watch("k", "l").setStartRevision(1));
		this.fixture.loop.doWork();
		long revision = this.fixture.put("live", "");
		this.fixture.loop.doWork();
		assertThat(revisions(live.sink.take())).containsExactly(revision);
		assertThat(revisions(behind.sink.take())).hasSizeBetween(1, HISTORY - 1);
	}

}
