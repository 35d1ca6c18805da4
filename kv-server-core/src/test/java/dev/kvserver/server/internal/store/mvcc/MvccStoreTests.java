package dev.kvserver.server.internal.store.mvcc;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;

import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.store.mvcc.compaction.KvHash;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.ValueCache;
import dev.kvserver.server.internal.store.mvcc.view.StoreEvent;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Regressions, and cases that random runs rarely cover. */
class MvccStoreTests {

	private static final int LIMIT = 10;

	private final Storage storage = new MemoryStorage();

	private MvccStore store = open(1 << 20);

	private MvccStore open(long valueCacheBytes) {
		return Fixtures.openStore(this.storage, new MvccOptions(valueCacheBytes, LIMIT));
	}

	@Test
	void previousOfASecondChangeInATxnIsTheStateBeforeTheTxn() {
		put("k", "1");
		WriteTxn txn = this.store.begin();
		txn.put(bytes("k"), bytes("2"), 0);
		txn.delete(Objects.requireNonNull(txn.find(bytes("k"))));
		txn.put(bytes("k"), bytes("3"), 0);
		txn.delete(Objects.requireNonNull(txn.find(bytes("k"))));
		txn.end();
		commit();
		assertThat(previousRevisions()).containsExactly(0L, 2L, 2L, 0L, 2L);
	}

	@Test
	void previousOfAKeyMadeByTheSameTxnIsAbsent() {
		WriteTxn txn = this.store.begin();
		txn.put(bytes("k"), bytes("1"), 0);
		txn.put(bytes("k"), bytes("2"), 0);
		txn.delete(Objects.requireNonNull(txn.find(bytes("k"))));
		txn.end();
		commit();
		assertThat(previousRevisions()).containsExactly(0L, 0L, 0L);
	}

	@Test
	void largeTxnReadsTheValuesThatItHasCopiedAndKeepsNoEvents() {
		List<String> keys = List.of("a", "b", "c", "d", "e");
		keys.forEach((key) -> put(key, key.repeat(1 << 20)));
		this.store.takeEvents();
		WriteTxn txn = this.store.begin();
		for (String key : keys) {
			txn.putAgain(Objects.requireNonNull(txn.find(bytes(key))), 7);
		}
		KeyValue copy = txn.keyValue(Objects.requireNonNull(txn.find(bytes("e"))));
		txn.end();
		commit();
		assertThat(copy.getValue().toStringUtf8()).isEqualTo("e".repeat(1 << 20));
		assertThat(copy.getVersion()).isEqualTo(2);
		assertThat(Fixtures.getAt(this.store.view(), bytes("e"), Long.MAX_VALUE)).isEqualTo(copy);
		assertThat(this.store.takeEvents()).isEmpty();
	}

	private List<Long> previousRevisions() {
		return this.store.takeEvents()
			.stream()
			.flatMap((batch) -> batch.events().stream())
			.map(StoreEvent::messageWithPrevious)
			.map(Event::getPrevKv)
			.map(KeyValue::getModRevision)
			.toList();
	}

	@Test
	void removalWaitsUntilReadersCanSeeTheCompaction() {
		put("k", "1");
		put("k", "2");
		commit();
		StoreView before = this.store.view();
		this.store.compact(3, null);
		assertThat(this.store.compactSome()).isEmpty();
		assertThat(this.store.batch().count()).isZero();
		assertThat(Fixtures.getAt(before, bytes("k"), 2)).isNotNull();
		commit();
		finishCompaction();
		assertThat(Fixtures.getAt(before, bytes("k"), 2)).isNull();
	}

	@Test
	void historyBeforeASkipIsKeptUnlessAReleaseWithoutSkipsHasBegunATerm() {
		put("k", "1");
		this.store.skipTo(100, true);
		commit();
		this.store.commit(2, 2);
		assertThat(open(0).view().compactRevision()).isEqualTo(-1);
		assertThat(open(0).revision()).isEqualTo(100);
		try (WriteBatch other = this.storage.newBatch()) {
			AppliedIndex.put(other, 3, 3);
			this.storage.write(other);
		}
		assertThat(open(0).view().compactRevision()).isEqualTo(100);
	}

	@Test
	void theOldestOfTooManySkipsIsCompacted() {
		put("k", "1");
		for (int i = 1; i <= 1_001; i++) {
			this.store.skipTo(10L * i, true);
		}
		commit();
		assertThat(this.store.view().compactRevision()).isEqualTo(20);
		assertThat(this.store.view().skipped().skips()).hasSize(1_000);
	}

	@Test
	void aRevisionBelowTheCompactedOneIsGoneBeforeItIsRemoved() {
		put("k", "1");
		put("k", "2");
		this.store.compact(3, null);
		commit();
		assertThat(Fixtures.getAt(this.store.view(), bytes("k"), 2)).isNull();
		assertThat(Fixtures.getAt(this.store.view(), bytes("k"), 3)).isNotNull();
	}

	@Test
	void aKeyWithManyRevisionsIsCompactedOverManySteps() {
		for (int i = 0; i < 100; i++) {
			put("k", "v");
		}
		this.store.compact(this.store.revision(), null);
		commit();
		int steps = 0;
		while (this.store.isCompacting()) {
			this.store.compactSome();
			assertThat(this.store.batch().count()).isLessThanOrEqualTo(LIMIT + 1);
			commit();
			steps++;
		}
		assertThat(steps).isBetween(99 / LIMIT, 99 / LIMIT + 2);
		assertThat(storedChanges()).isOne();
		assertThat(value("k")).isEqualTo("v");
	}

	@Test
	void putsBetweenTheStepsOfACompactionAreKept() {
		for (int i = 0; i < 3 * LIMIT; i++) {
			put("k", "v" + i);
		}
		this.store.compact(this.store.revision(), null);
		commit();
		for (int i = 0; this.store.isCompacting(); i++) {
			this.store.compactSome();
			put("k", "w" + i);
			commit();
		}
		assertThat(storedChanges()).isEqualTo((int) (this.store.revision() - this.store.compactRevision() + 1));
		this.store = open(0);
		assertThat(value("k")).startsWith("w");
	}

	/** A reader of an old view must not cache a value in a state that is never swept. */
	@Test
	void aStateReplacedByACompactionDoesNotCacheValues() {
		put("k", "1");
		put("k", "2");
		commit();
		this.store = open(1 << 20);
		StoreView before = this.store.view();
		this.store.compact(3, null);
		commit();
		finishCompaction();
		assertThat(Fixtures.getAt(before, bytes("k"), before.revision())).isNotNull();
		assertThat(this.store.cache().bytes()).isZero();
	}

	/** Most values are not read before the next write. */
	@Test
	void valuesAreCachedForKeysThatAreRead() {
		put("k", "old");
		put("k", "value");
		commit();
		assertThat(this.store.cache().bytes()).isZero();
		assertThat(value("k")).isEqualTo("value");
		assertThat(this.store.cache().bytes()).isEqualTo(ValueCache.cost(bytes("value")));
		put("k", "newer value");
		commit();
		assertThat(this.store.cache().bytes()).isEqualTo(ValueCache.cost(bytes("newer value")));
	}

	/** As for watchers that request previous values. */
	@Test
	void valuesAreCachedForEventsWithPreviousValues() {
		put("k", "1");
		put("k", "2");
		commit();
		Event second = this.store.takeEvents().get(1).events().get(0).messageWithPrevious();
		assertThat(second.getPrevKv().getValue().toStringUtf8()).isEqualTo("1");
		assertThat(this.store.cache().bytes()).isEqualTo(ValueCache.cost(bytes("2")));
	}

	@Test
	void compactionKeepsTheCachedValues() {
		put("k", "1");
		put("k", "2");
		commit();
		assertThat(value("k")).isEqualTo("2");
		this.store.compact(3, null);
		commit();
		finishCompaction();
		assertThat(Objects.requireNonNull(this.store.view().index().get(bytes("k"))).peekValue()).isEqualTo(bytes("2"));
		assertThat(this.store.cache().bytes()).isEqualTo(ValueCache.cost(bytes("2")));
	}

	@Test
	void theValueCacheStaysWithinItsBoundWithinABatchToo() {
		this.store = open(64 * 24);
		for (int i = 0; i < 1_000; i++) {
			put("k" + i, "value");
		}
		commit();
		for (int i = 0; i < 1_000; i++) {
			assertThat(value("k" + i)).isEqualTo("value");
			put("k" + i, "value");
			assertThat(this.store.cache().bytes()).isLessThanOrEqualTo(64 * 24);
		}
		commit();
		assertThat(this.store.cache().bytes()).isLessThan(64 * 24);
	}

	@Test
	void aFullValueCacheFreesMemoryForWhatIsRead() {
		this.store = open(64 * 24);
		for (int i = 0; i < 1_000; i++) {
			put("k" + i, "value");
		}
		commit();
		KeyIndex key = Objects.requireNonNull(this.store.view().index().get(bytes("k500")));
		for (int i = 0; i < 1_000 && key.peekValue() == null; i++) {
			value("k" + i);
			value("k500");
		}
		assertThat(key.peekValue()).isEqualTo(bytes("value"));
	}

	@Test
	void aHashWithoutLiveKeysDoesNotDependOnTheProgressOfRemoval() {
		put("a", "1");
		put("a", "2");
		put("b", "1");
		delete("a");
		delete("b");
		this.store.compact(4, null);
		commit();
		KvHash before = this.store.hash(0);
		finishCompaction();
		assertThat(this.store.hash(0)).isEqualTo(before);
	}

	@Test
	void theHashOfANegativeRevisionIsThatOfAnEmptyHistory() {
		int nothing = this.store.hash(1).hash();
		put("a", "1");
		commit();
		assertThat(this.store.hash(-1)).isEqualTo(new KvHash(nothing, -1, -1, 2));
	}

	@Test
	void theHashOfACompactionIncludesRemovedRevisions() {
		put("a", "1");
		put("a", "2");
		put("a", "3");
		compact(3);
		put("a", "4");
		put("a", "5");
		commit();
		int before = this.store.hash(5).hash();
		compact(5);
		assertThat(this.store.hash(5)).isEqualTo(new KvHash(before, 5, 3, 6));
		compact(6);
		assertThat(this.store.hash(5)).isEqualTo(new KvHash(before, 5, 3, 6));
		assertThat(this.store.hash(0).compactRevision()).isEqualTo(6);
	}

	@Test
	void theHashesOfTheNewestTenCompactionsAreKept() {
		for (int revision = 2; revision <= 13; revision++) {
			put("a", "v");
			compact(revision);
		}
		assertThat(this.store.isCompactionHashKnown(3)).isFalse();
		for (int revision = 4; revision <= 13; revision++) {
			assertThat(this.store.hash(revision).compactRevision()).isEqualTo(revision - 1);
		}
	}

	/** As in etcd, since the history may be incomplete. */
	@Test
	void aCompactionThatBeganBeforeTheLastWasFinishedHasNoHash() {
		for (int i = 0; i < 5; i++) {
			put("a", "v");
		}
		this.store.compact(3, null);
		commit();
		this.store.compact(5, null);
		commit();
		finishCompaction();
		assertThat(this.store.isCompactionHashKnown(3)).isTrue();
		assertThat(this.store.isCompactionHashKnown(5)).isFalse();
	}

	@Test
	void aCompactionThatAStopInterruptedHasNoHash() {
		put("a", "1");
		put("a", "2");
		this.store.compact(3, null);
		commit();
		this.store = open(0);
		finishCompaction();
		assertThat(storedChanges()).isOne();
		assertThat(this.store.isCompactionHashKnown(3)).isFalse();
	}

	@Test
	void removalWaitsUntilTheHistoryIsHashed() {
		Deque<Runnable> jobs = new ArrayDeque<>();
		List<String> calls = new ArrayList<>();
		this.store = MvccStore.open(this.storage, new MvccOptions(0, LIMIT), jobs::add, null);
		this.store.onCompacting(() -> calls.add("compacting"));
		put("a", "1");
		put("a", "2");
		this.store.compact(3, () -> calls.add("done"));
		commit();
		finishCompaction();
		assertThat(storedChanges()).isEqualTo(2);
		assertThat(calls).isEmpty();
		jobs.remove().run();
		assertThat(calls).containsExactly("compacting");
		finishCompaction();
		assertThat(storedChanges()).isOne();
		assertThat(calls).containsExactly("compacting", "done");
	}

	@Test
	void withoutABackgroundThreadCompactionGoesOnWithoutAHash() {
		this.store = MvccStore.open(this.storage, new MvccOptions(0, LIMIT), (job) -> {
			throw new RejectedExecutionException();
		}, null);
		put("a", "1");
		put("a", "2");
		compact(3);
		assertThat(storedChanges()).isOne();
		assertThat(this.store.isCompactionHashKnown(3)).isFalse();
	}

	@Test
	void backgroundJobDoesNothingAfterTheStoreIsClosed() {
		Deque<Runnable> jobs = new ArrayDeque<>();
		this.store = MvccStore.open(this.storage, new MvccOptions(0, LIMIT), jobs::add, null);
		put("a", "1");
		this.store.compact(2, null);
		commit();
		this.store.close();
		this.storage.close();
		jobs.remove().run();
		assertThat(this.store.isCompactionHashKnown(2)).isFalse();
	}

	private void compact(long revision) {
		this.store.compact(revision, null);
		commit();
		finishCompaction();
	}

	private void put(String key, String value) {
		WriteTxn txn = this.store.begin();
		txn.put(bytes(key), bytes(value), 0);
		txn.end();
	}

	private void delete(String key) {
		WriteTxn txn = this.store.begin();
		txn.delete(Objects.requireNonNull(txn.find(bytes(key))));
		txn.end();
	}

	private void commit() {
		this.store.commit(this.store.view().appliedIndex() + 1, 1);
	}

	private void finishCompaction() {
		while (this.store.isCompacting()) {
			List<Runnable> finished = this.store.compactSome();
			commit();
			finished.forEach(Runnable::run);
		}
	}

	private int storedChanges() {
		int[] count = new int[1];
		this.store.view().history(new Revision(0, 0), this.store.revision(), (at, delete, stored) -> {
			count[0]++;
			return true;
		});
		return count[0];
	}

	private @Nullable String value(String key) {
		KeyValue kv = Fixtures.getAt(this.store.view(), bytes(key), Long.MAX_VALUE);
		return (kv != null) ? kv.getValue().toStringUtf8() : null;
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

}
