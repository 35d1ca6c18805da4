package dev.kvserver.server.internal.replication.compact;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.tls.CapturedLog;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Each revision adds one byte of history, on the disk and on the heap. */
class EarlyCompactorTests implements Proposer {

	private static final long LIMIT = 3_000;

	private final ManualClock clock = new ManualClock(0);

	private final List<Long> proposed = new ArrayList<>();

	private boolean leading = true;

	private boolean failing;

	private boolean removing;

	private long live;

	private long revision;

	private long compactRevision;

	@Test
	void olderHalfIsCompactedWhenHistoryUsesHalfOfTheRoom() {
		this.live = 600;
		EarlyCompactor compactor = compactor(LIMIT, Long.MAX_VALUE);
		write(compactor, 1_199);
		assertThat(this.proposed).isEmpty();
		write(compactor, 801);
		assertThat(this.proposed).containsExactly(800L, 1_200L);
	}

	@Test
	void watchersDelayACompactionForALimitedTime() {
		EarlyCompactor compactor = compactor(LIMIT, LIMIT);
		compactor.waitFor(() -> 999);
		write(compactor, 2_000);
		assertThat(this.proposed).isEmpty();
		this.clock.advance(Duration.ofSeconds(15));
		write(compactor, 1);
		assertThat(this.proposed).containsExactly(1_000L);
	}

	@Test
	void followerThatIsShortOfHeapCompactsLaterThanALeaderWould() {
		this.leading = false;
		EarlyCompactor compactor = compactor(Long.MAX_VALUE, LIMIT);
		write(compactor, 1_600);
		assertThat(this.proposed).isEmpty();
		write(compactor, 100);
		assertThat(this.proposed).containsExactly(1_000L);
	}

	@Test
	void currentDataAtTheLimitDoesNotCauseACompactionPerWrite() {
		this.live = LIMIT;
		EarlyCompactor compactor = compactor(LIMIT, LIMIT);
		write(compactor, 0);
		assertThat(this.proposed).isEmpty();
		write(compactor, 3_000);
		assertThat(this.proposed).hasSizeBetween(32, 64);
	}

	@Test
	void nothingIsProposedWhileHistoryIsBeingRemoved() {
		this.removing = true;
		EarlyCompactor compactor = compactor(LIMIT, LIMIT);
		write(compactor, 1_999);
		assertThat(compactor.isUrgent()).isFalse();
		write(compactor, 1);
		assertThat(compactor.isUrgent()).isTrue();
		assertThat(this.proposed).isEmpty();
	}

	@Test
	void markIsDroppedIfAClientHasCompactedBeyondIt() {
		EarlyCompactor compactor = compactor(LIMIT, LIMIT);
		write(compactor, 1_400);
		this.compactRevision = 1_400;
		write(compactor, 1_500);
		assertThat(this.proposed).containsExactly(2_400L);
	}

	@Test
	void failedCompactionIsRepeatedAfterASecond() {
		this.failing = true;
		EarlyCompactor compactor = compactor(LIMIT, LIMIT);
		write(compactor, 1_600);
		assertThat(this.proposed).containsExactly(1_000L);
		this.clock.advance(Duration.ofSeconds(1));
		write(compactor, 0);
		assertThat(this.proposed).containsExactly(1_000L, 1_000L);
	}

	@Test
	void warningNamesThePropertiesAndTheFlags() {
		try (CapturedLog log = CapturedLog.of(EarlyCompactor.class)) {
			write(compactor(LIMIT, Long.MAX_VALUE), 1_600);
			assertThat(log.messages()).anySatisfy((message) -> assertThat(message).contains("kv.server.store.quota",
					"--quota-backend-bytes", "kv.server.compaction.retention", "--auto-compaction-retention"));
		}
	}

	private EarlyCompactor compactor(long quota, long heap) {
		HeapQuota memory = new HeapQuota(heap);
		memory.count(() -> this.live + history());
		return new EarlyCompactor(
				() -> new HistorySize(this.revision, this.compactRevision, this.removing, this.live, history(), 0),
				new EarlyCompactor.Limits(quota, memory), this, () -> this.leading, this.clock);
	}

	private long history() {
		return this.revision - this.compactRevision;
	}

	private void write(EarlyCompactor compactor, int revisions) {
		compactor.doWork();
		for (int i = 0; i < revisions; i++) {
			this.revision++;
			compactor.doWork();
		}
	}

	@Override
	public void propose(InternalRaftRequest request, Completion completion) {
		this.proposed.add(request.getCompaction().getRevision());
		if (this.failing) {
			completion.failed(EtcdError.STOPPED.exception());
		}
		else {
			this.compactRevision = request.getCompaction().getRevision();
			completion.done(CompactionResponse.getDefaultInstance());
		}
	}

}
