package dev.kvserver.server.internal.replication.compact;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.store.mvcc.index.SkippedRevisions;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Periodic and revision mode, with a manual clock. */
class AutoCompactorTests implements Proposer {

	private final ManualClock clock = new ManualClock(0);

	private final List<Long> compactedAt = new ArrayList<>();

	private boolean leading = true;

	private long revision = 1;

	private long historyBytes;

	private boolean removing;

	private SkippedRevisions skipped = SkippedRevisions.NONE;

	private final RevisionTimes times = new RevisionTimes(this.clock, null, 1);

	private @Nullable EtcdException refusal;

	@Test
	void aPeriodCompactsAtTheRevisionOfOnePeriodAgo() {
		AutoCompactor compactor = compactor(new CompactionPolicy.Periodic(Duration.ofMinutes(10)));
		pass(compactor, Duration.ofMinutes(9));
		assertThat(this.compactedAt).isEmpty();
		pass(compactor, Duration.ofMinutes(21));
		assertThat(this.compactedAt).containsExactly(1L, 11L, 21L);
	}

	@Test
	void aLongPeriodCompactsHourly() {
		AutoCompactor compactor = compactor(new CompactionPolicy.Periodic(Duration.ofHours(3)));
		pass(compactor, Duration.ofMinutes(179));
		assertThat(this.compactedAt).isEmpty();
		pass(compactor, Duration.ofMinutes(121));
		assertThat(this.compactedAt).containsExactly(1L, 61L, 121L);
	}

	@Test
	void historyBelowTheMinimumSizeIsKept() {
		AutoCompactor compactor = compactor(new CompactionPolicy.Periodic(Duration.ofMinutes(10), 1000));
		this.historyBytes = 999;
		pass(compactor, Duration.ofMinutes(60));
		assertThat(this.compactedAt).isEmpty();
		this.historyBytes = 1000;
		pass(compactor, Duration.ofMinutes(1));
		assertThat(this.compactedAt).containsExactly(52L);
	}

	@Test
	void compactedRevisionsDoNotCountWhileTheyAreRemoved() {
		AutoCompactor compactor = compactor(new CompactionPolicy.Periodic(Duration.ofMinutes(10), 1000));
		this.historyBytes = 1000;
		this.removing = true;
		pass(compactor, Duration.ofMinutes(20));
		assertThat(this.compactedAt).isEmpty();
	}

	@Test
	void revisionsAreKeptByNumber() {
		AutoCompactor compactor = compactor(new CompactionPolicy.Revisions(12));
		pass(compactor, Duration.ofMinutes(14));
		assertThat(this.compactedAt).isEmpty();
		pass(compactor, Duration.ofMinutes(6));
		assertThat(this.compactedAt).containsExactly(4L, 9L);
	}

	@Test
	void skippedRevisionsDoNotCountTowardTheRetention() {
		this.skipped = SkippedRevisions.NONE.plus(10, 50).plus(52, 90);
		this.revision = 91;
		AutoCompactor compactor = compactor(new CompactionPolicy.Revisions(7));
		this.clock.advance(Duration.ofMinutes(5));
		compactor.doWork();
		assertThat(this.compactedAt).containsExactly(8L);
	}

	@Test
	void withoutNewRevisionsNothingIsCompactedTwice() {
		this.revision = 100;
		AutoCompactor compactor = compactor(new CompactionPolicy.Revisions(10));
		for (int i = 0; i < 5; i++) {
			this.clock.advance(Duration.ofMinutes(5));
			compactor.doWork();
		}
		assertThat(this.compactedAt).containsExactly(90L);
	}

	@Test
	void failedCompactionIsRetriedAtTheNextCheck() {
		AutoCompactor compactor = compactor(new CompactionPolicy.Periodic(Duration.ofMinutes(10)));
		this.refusal = EtcdError.STOPPED.exception();
		pass(compactor, Duration.ofMinutes(11));
		assertThat(this.compactedAt).containsExactly(1L, 2L);
		this.refusal = null;
		pass(compactor, Duration.ofMinutes(2));
		assertThat(this.compactedAt).containsExactly(1L, 2L, 3L);
	}

	@Test
	void revisionThatIsCompactedAlreadyCountsAsSuccess() {
		AutoCompactor compactor = compactor(new CompactionPolicy.Revisions(1));
		this.refusal = EtcdError.COMPACTED.exception();
		this.revision = 50;
		for (int i = 0; i < 3; i++) {
			this.clock.advance(Duration.ofMinutes(5));
			compactor.doWork();
		}
		assertThat(this.compactedAt).containsExactly(49L);
	}

	@Test
	void onlyTheLeaderCompactsAndANewLeaderContinues() {
		this.leading = false;
		AutoCompactor periodic = compactor(new CompactionPolicy.Periodic(Duration.ofMinutes(10)));
		AutoCompactor byNumber = compactor(new CompactionPolicy.Revisions(12));
		pass(byNumber, Duration.ofMinutes(20));
		pass(periodic, Duration.ofMinutes(20));
		assertThat(this.compactedAt).isEmpty();
		this.leading = true;
		pass(periodic, Duration.ofMinutes(1));
		assertThat(this.compactedAt).hasSize(1);
	}

	private AutoCompactor compactor(CompactionPolicy policy) {
		return new AutoCompactor(KvServerOptions.builder().compactionPolicy(policy).build(),
				() -> new HistorySize(this.revision, -1, this.removing, 5000, this.historyBytes, 0), () -> this.skipped,
				this.times, this, () -> this.leading, this.clock);
	}

	/** Lets time pass, with one new revision per minute. */
	private void pass(AutoCompactor compactor, Duration time) {
		for (long minute = 0; minute < time.toMinutes(); minute++) {
			this.clock.advance(Duration.ofMinutes(1));
			this.times.applied(++this.revision, true);
			while (compactor.doWork() > 0) {
				// Until there is nothing to do.
			}
			assertThat(compactor.idleNanos()).isPositive();
		}
	}

	@Override
	public void propose(InternalRaftRequest request, Completion completion) {
		this.compactedAt.add(request.getCompaction().getRevision());
		if (this.refusal != null) {
			completion.failed(this.refusal);
		}
		else {
			completion.done(CompactionResponse.getDefaultInstance());
		}
	}

}
