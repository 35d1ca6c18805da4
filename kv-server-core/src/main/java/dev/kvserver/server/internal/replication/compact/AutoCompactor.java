package dev.kvserver.server.internal.replication.compact;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.store.mvcc.index.SkippedRevisions;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes compactions according to a {@link CompactionPolicy}. Corresponds to etcd's
 * {@code v3compactor}.
 *
 * <pre>
 *   periodic    The interval is the retention period, but at most an hour. Once per
 *               interval, the revisions that are older than the retention period are
 *               compacted. The cutoff revision is looked up ten times per interval.
 *               Nothing is compacted while the history is smaller than the policy's
 *               minimum size.
 *   revisions   Every five minutes, all but the configured number of revisions are
 *               compacted.
 * </pre>
 *
 * Failed compactions are retried at the next check. In a cluster, only the leader
 * proposes compactions.
 */
public final class AutoCompactor implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(AutoCompactor.class);

	private static final Duration MAX_INTERVAL = Duration.ofHours(1);

	private static final Duration REVISIONS_INTERVAL = Duration.ofMinutes(5);

	private static final int CHECKS_PER_INTERVAL = 10;

	private final Supplier<HistorySize> size;

	private final Supplier<SkippedRevisions> skipped;

	private final Proposer proposer;

	private final BooleanSupplier leading;

	private final Clock clock;

	private final CompactionPolicy policy;

	private final long checkNanos;

	private final RevisionTimes times;

	/**
	 * For the periodic policy: the newest revision that was old enough to be compacted at
	 * the last check, or 0.
	 */
	private long due;

	private long nextCheckNanos;

	/** For the periodic policy: the earliest time for the next compaction. */
	private long notBeforeNanos;

	/* Written by the thread that completes proposals. */

	private volatile long compacted;

	private volatile boolean failed;

	/**
	 * Creates the agent. Its thread has to be woken up when the leader changes.
	 * @param options which revisions to keep
	 * @param size returns the current revision and the size of the history
	 * @param skipped returns the revisions that do not count toward the retention
	 * @param times the times of the revisions
	 * @param proposer proposes the compactions
	 * @param leading whether this member is the leader
	 * @param clock the source of time
	 */
	public AutoCompactor(KvServerOptions options, Supplier<HistorySize> size, Supplier<SkippedRevisions> skipped,
			RevisionTimes times, Proposer proposer, BooleanSupplier leading, Clock clock) {
		this.policy = options.compactionPolicy();
		this.size = size;
		this.skipped = skipped;
		this.times = times;
		this.proposer = proposer;
		this.leading = leading;
		this.clock = clock;
		long now = clock.nanoTime();
		if (this.policy instanceof CompactionPolicy.Periodic periodic) {
			this.checkNanos = interval(periodic).toNanos() / CHECKS_PER_INTERVAL;
			// As in etcd, a server without early compaction first waits for a full
			// retention period.
			this.notBeforeNanos = options.earlyCompaction() ? now : now + periodic.retention().toNanos();
			this.due = times.newestOfAge(periodic.retention());
		}
		else {
			this.checkNanos = REVISIONS_INTERVAL.toNanos();
		}
		this.nextCheckNanos = now + this.checkNanos;
	}

	private static Duration interval(CompactionPolicy.Periodic periodic) {
		return (periodic.retention().compareTo(MAX_INTERVAL) < 0) ? periodic.retention() : MAX_INTERVAL;
	}

	@Override
	public int doWork() {
		long now = this.clock.nanoTime();
		boolean checking = now - this.nextCheckNanos >= 0;
		if (checking) {
			this.nextCheckNanos = now + this.checkNanos;
		}
		if (this.policy instanceof CompactionPolicy.Periodic periodic) {
			if (checking) {
				this.due = this.times.newestOfAge(periodic.retention());
			}
			if (((checking && this.failed) || now - this.notBeforeNanos >= 0) && this.due > this.compacted
					&& this.leading.getAsBoolean() && hasHistoryOf(periodic.minHistoryBytes())) {
				this.notBeforeNanos = now + interval(periodic).toNanos();
				compact(this.due);
			}
		}
		else if (checking && this.policy instanceof CompactionPolicy.Revisions revisions
				&& this.leading.getAsBoolean()) {
			compact(this.skipped.get().before(this.size.get().revision(), revisions.retention()));
		}
		return checking ? 1 : 0;
	}

	/**
	 * Whether the history has at least the given size. While an earlier compaction is
	 * still removing revisions, the size is unknown and counts as 0.
	 */
	private boolean hasHistoryOf(long minBytes) {
		HistorySize now = this.size.get();
		return (now.removing() ? 0 : now.obsoleteBytes()) >= minBytes;
	}

	private void compact(long at) {
		if (at <= 0 || at == this.compacted) {
			return;
		}
		this.failed = false;
		CompactionRequest request = CompactionRequest.newBuilder().setRevision(at).build();
		this.proposer.propose(InternalRaftRequest.newBuilder().setCompaction(request).build(),
				Completion.of((response) -> compacted(at), (failure) -> refused(at, failure)));
	}

	@Override
	public long idleNanos() {
		return Math.max(1, this.nextCheckNanos - this.clock.nanoTime());
	}

	private void compacted(long at) {
		this.compacted = at;
		logger.info("Compacted at revision {}", at);
	}

	private void refused(long at, Throwable failure) {
		if (failure instanceof EtcdException refusal && refusal.error() == EtcdError.COMPACTED) {
			// The revision was already compacted, which counts as a success.
			this.compacted = at;
		}
		else {
			this.failed = true;
			logger.warn("Compaction at revision {} failed and will be retried", at, failure);
		}
	}

}
