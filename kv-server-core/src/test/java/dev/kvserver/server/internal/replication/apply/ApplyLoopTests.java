package dev.kvserver.server.internal.replication.apply;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.metrics.SlowRequests;

import static dev.kvserver.server.internal.replication.apply.AppliedState.deleteAll;
import static dev.kvserver.server.internal.replication.apply.AppliedState.entry;
import static dev.kvserver.server.internal.replication.apply.AppliedState.key;
import static dev.kvserver.server.internal.replication.apply.AppliedState.put;
import static org.assertj.core.api.Assertions.assertThat;

class ApplyLoopTests {

	private final List<Runnable> background = new ArrayList<>();

	private final AppliedState state = new AppliedState(new MemoryStorage(), this.background::add);

	@Test
	void copiedValuesAreReportedAsStoredAndDeletionsAreNot() {
		this.state.apply(entry().setPut(put(1, 4).setValue(key(1, 100_000))));
		List<Long> stored = new ArrayList<>();
		this.state.loop().connect((view, batches) -> {
		}, stored::add);
		this.state.apply(3, (i) -> entry().setPut(put(1, 4).setIgnoreValue(true)));
		this.state.apply(deleteAll());
		assertThat(stored).hasSize(1);
		assertThat(stored.get(0)).isBetween(300_000L, 301_000L);
	}

	@Test
	void replayedRequestsAreNotLoggedAsSlow() {
		SlowRequests slow = this.state.loop().metrics().slow();
		slow.limit(Duration.ofNanos(1));
		this.state.apply(entry().setPut(put(1, 4)));
		assertThat(slow.latest()).isEmpty();
	}

	@Test
	void removalOfCompactedKeysKeepsUpWithEntries() {
		this.state.memoryIsShortWhile(() -> this.state.heapBytes() > 1_000_000);
		for (int round = 0; round < 50; round++) {
			this.state.apply(entry().setPut(put(round, 50_000)));
			assertThat(this.state.heapBytes()).isLessThanOrEqualTo(1_000_000);
			this.state.apply(deleteAll());
			this.state.apply(this.state.compaction());
		}
	}

	@Test
	void skippedHashDoesNotStartTheRemovalOfALaterCompaction() {
		this.state.memoryIsShortWhile(() -> true);
		this.state.apply(2, (i) -> entry().setPut(put(1, 4)));
		this.state.apply(this.state.compaction());
		this.state.apply(entry().setPut(put(1, 4)));
		this.state.apply(this.state.compaction());
		this.background.get(0).run();
		assertThat(this.state.store().isCompacting()).isFalse();
		this.background.get(1).run();
		assertThat(this.state.store().isCompacting()).isTrue();
	}

	@Test
	void removalCatchesUpWithWritesThatLeaveNoTimeBetweenBatches() {
		this.state.apply(10_000, (i) -> entry().setPut(put(i % 100, 4)));
		this.state.apply(this.state.compaction());
		this.background.get(0).run();
		this.state.apply(1_000, (i) -> entry().setPut(put(i % 100, 4)));
		assertThat(this.state.store().isCompacting()).as("still removing").isTrue();
		this.state.apply(5_000, (i) -> entry().setPut(put(i % 100, 4)));
		assertThat(this.state.store().historySize().removing()).isFalse();
	}

}
