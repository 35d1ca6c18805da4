package dev.kvserver.raft.internal.member;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.proto.etcdserverpb.EmptyResponse;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.mvcc.compaction.KvHash;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Compares the stores of a leader and a follower that compact at different times. */
class HashComparisonTests {

	private static final byte[] KEY = "key".getBytes(StandardCharsets.UTF_8);

	private final MvccStore leader = storeWithDeletedKey("value");

	@Test
	void otherDataRaisesTheAlarm() {
		assertThat(raisesAlarm(storeWithDeletedKey("other"))).isTrue();
	}

	@Test
	void otherDataRaisesTheAlarmAfterACompactionAtTheCurrentRevision() {
		MvccStore follower = storeWithDeletedKey("value");
		put(this.leader, "value");
		put(follower, "other");
		compact(this.leader);
		compact(follower);
		assertThat(raisesAlarm(follower)).isTrue();
	}

	@Test
	void sameDataRaisesNoAlarmBeforeDuringOrAfterACompaction() {
		MvccStore follower = storeWithDeletedKey("value");
		assertThat(raisesAlarm(follower)).isFalse();
		compact(this.leader);
		assertThat(raisesAlarm(follower)).isFalse();
		compact(follower);
		assertThat(raisesAlarm(follower)).isFalse();
	}

	private boolean raisesAlarm(MvccStore follower) {
		AtomicBoolean raised = new AtomicBoolean();
		Proposer proposer = (alarm, completion) -> {
			raised.set(true);
			completion.done(EmptyResponse.getDefaultInstance());
		};
		HashComparison comparison = new HashComparison(this.leader, AlarmStore.load(new MemoryStorage()), proposer,
				Runnable::run);
		KvHash hash = follower.computeHash(0);
		HashKVResponse report = HashKVResponse.newBuilder()
			.setHash(hash.hash())
			.setHashRevision(hash.revision())
			.setCompactRevision(hash.compactRevision())
			.build();
		FutureCompletion.of(EmptyResponse.class, (completion) -> comparison.compare(report, completion)).join();
		return raised.get();
	}

	/** The key is deleted after a compaction that has kept its value. */
	private static MvccStore storeWithDeletedKey(String value) {
		MvccStore store = Fixtures.openStore(new MemoryStorage(), Fixtures.MVCC_OPTIONS);
		put(store, value);
		compact(store);
		WriteTxn delete = store.begin();
		delete.delete(requireNonNull(delete.find(KEY)));
		delete.end();
		commit(store);
		return store;
	}

	private static void put(MvccStore store, String value) {
		WriteTxn put = store.begin();
		put.put(KEY, value.getBytes(StandardCharsets.UTF_8), 0);
		put.end();
		commit(store);
	}

	private static void compact(MvccStore store) {
		store.compact(store.revision(), null);
		commit(store);
		while (store.isCompacting()) {
			store.compactSome();
			commit(store);
		}
	}

	private static void commit(MvccStore store) {
		store.commit(store.view().appliedIndex() + 1, 1);
	}

}
