package dev.kvserver.server.internal.replication.compact;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.apply.CompactionPacer;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.memory.HeapQuota;

/**
 * Compacts when the history fills the quota or the heap, even if the retention period has
 * not elapsed.
 * <p>
 * A threshold on the total size would trigger compactions endlessly once the live data
 * alone exceeded it. So only the history counts, and it may use half of the space that
 * the live data leaves free. The other half absorbs the writes that arrive until the
 * history is removed. The <em>pressure</em> is the history size divided by the free
 * space, so it is 1 when the history has used up its half. At a pressure of 0.5, the
 * current revision is marked. The next compaction stops at this mark, which keeps the
 * newer part of the history for watchers.
 * <p>
 * Each member of a cluster checks its own limits and proposes compactions, since the
 * leader may have more room.
 */
public final class EarlyCompactor implements Agent, CompactionPacer.Compactor {

	private static final Logger logger = LoggerFactory.getLogger(EarlyCompactor.class);

	/** History may always use 1/32 of a limit, so that each compaction is worthwhile. */
	private static final int MIN_SHARE = 32;

	/**
	 * The pressure at which a follower compacts. It is above 1, so that the leader
	 * compacts first if all members have the same limits.
	 */
	private static final double FOLLOWER_PRESSURE = 1.25;

	/** The pressure at which history uses two thirds of the available space. */
	private static final double URGENT_PRESSURE = 2;

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(10);

	/**
	 * How long a compaction waits for watchers to receive the events of a large deletion.
	 */
	private static final long WATCHERS_NANOS = TimeUnit.SECONDS.toNanos(15);

	private final Supplier<HistorySize> size;

	private final Limits limits;

	private final Proposer proposer;

	private final BooleanSupplier leading;

	private final Clock clock;

	private LongSupplier sentRevision = () -> Long.MAX_VALUE;

	private long markedNanos;

	private long nextWarningNanos;

	/**
	 * The marked revision, at which the next compaction stops. The mark is valid only if
	 * it is above the compact revision.
	 */
	private volatile long mark = -1;

	private volatile boolean proposing;

	private volatile long notBeforeNanos;

	/**
	 * Creates the agent. Its thread has to be woken up when {@link #hasWork()} returns
	 * {@code true}.
	 * @param size returns the current size
	 * @param limits the limits of this member
	 * @param proposer proposes the compactions
	 * @param leading whether this member is the leader
	 * @param clock the source of time
	 */
	public EarlyCompactor(Supplier<HistorySize> size, Limits limits, Proposer proposer, BooleanSupplier leading,
			Clock clock) {
		this.size = size;
		this.limits = limits;
		this.proposer = proposer;
		this.leading = leading;
		this.clock = clock;
		this.nextWarningNanos = clock.nanoTime();
		this.notBeforeNanos = this.nextWarningNanos;
	}

	/**
	 * Sets the supplier of the revision up to which this member has sent watch events. A
	 * compaction waits until the events up to its revision have been sent. Otherwise a
	 * large deletion could trigger a compaction that cancels the watchers that are still
	 * receiving the deletion's events. Called before the thread starts.
	 */
	public void waitFor(LongSupplier sentRevision) {
		this.sentRevision = sentRevision;
	}

	/** Whether a revision has to be marked or compacted. */
	@Override
	public boolean hasWork() {
		return hasWork(this.size.get());
	}

	private boolean hasWork(HistorySize now) {
		return !this.proposing && !now.removing() && isDue(now);
	}

	@Override
	public boolean isMakingRoom() {
		HistorySize now = this.size.get();
		return now.removing() || isDue(now);
	}

	private boolean isDue(HistorySize now) {
		if (now.revision() <= now.compactRevision()) {
			return false;
		}
		double due = this.leading.getAsBoolean() ? 1 : FOLLOWER_PRESSURE;
		return pressure(now) >= ((this.mark > now.compactRevision()) ? due : 0.5);
	}

	@Override
	public boolean isUrgent() {
		return pressure(this.size.get()) >= URGENT_PRESSURE;
	}

	private double pressure(HistorySize now) {
		return Math.max(quotaPressure(now), heapPressure(now, pressedHeap(now)));
	}

	private double quotaPressure(HistorySize now) {
		long quota = this.limits.quotaBytes();
		return pressure(now.obsoleteBytes(), quota - now.liveBytes() - now.obsoleteBytes(), quota);
	}

	private HeapQuota.Limit pressedHeap(HistorySize now) {
		return this.limits.heap().highest((limit) -> heapPressure(now, limit));
	}

	private double heapPressure(HistorySize now, HeapQuota.Limit limit) {
		return pressure(now.obsoleteHeapBytes(limit.holdsValues()), this.limits.heap().free(limit), limit.maxBytes());
	}

	private static double pressure(long history, long free, long limit) {
		return (double) history / Math.max(free, limit / MIN_SHARE + 1);
	}

	@Override
	public int doWork() {
		// Check these fields before reading the size, so that the size reflects the last
		// compaction.
		if (this.proposing || this.clock.nanoTime() - this.notBeforeNanos < 0) {
			return 0;
		}
		HistorySize now = this.size.get();
		if (!hasWork(now)) {
			return 0;
		}
		long at = this.mark;
		if (at > Math.max(now.compactRevision(), this.sentRevision.getAsLong())
				&& this.clock.nanoTime() - this.markedNanos < WATCHERS_NANOS) {
			return 0;
		}
		this.markedNanos = this.clock.nanoTime();
		this.mark = now.revision();
		if (at > now.compactRevision()) {
			warn(now);
			compact(at);
		}
		return 1;
	}

	private void warn(HistorySize now) {
		long nanos = this.clock.nanoTime();
		if (nanos - this.nextWarningNanos < 0) {
			return;
		}
		this.nextWarningNanos = nanos + WARNING_NANOS;
		HeapQuota.Limit limit = pressedHeap(now);
		boolean heap = heapPressure(now, limit) > quotaPressure(now);
		logger.warn(
				"History is compacted before its retention has passed, since it needs {} KB of the {} KB that {}. "
						+ "Watchers that are far behind have to read their keys again. To keep more history, "
						+ "increase {}. If less is enough, lower 'kv.server.compaction.retention' "
						+ "(the command: --auto-compaction-retention)",
				(heap ? now.obsoleteHeapBytes(limit.holdsValues()) : now.obsoleteBytes()) >> 10,
				(heap ? limit.maxBytes() : this.limits.quotaBytes()) >> 10,
				(heap && limit.source() == HeapQuota.Source.HEAP) ? "the store can use on the heap"
						: "the quota allows",
				(heap ? limit.source() : HeapQuota.Source.QUOTA).setting());
	}

	private void compact(long at) {
		this.proposing = true;
		CompactionRequest request = CompactionRequest.newBuilder().setRevision(at).build();
		this.proposer.propose(InternalRaftRequest.newBuilder().setCompaction(request).build(),
				Completion.of((response) -> this.proposing = false, (failure) -> refused(at, failure)));
	}

	private void refused(long at, Throwable failure) {
		if (!(failure instanceof EtcdException refusal && refusal.error() == EtcdError.COMPACTED)) {
			logger.debug("Compaction at revision {} failed and will be retried", at, failure);
			this.mark = at;
			this.notBeforeNanos = this.clock.nanoTime() + RETRY_NANOS;
		}
		this.proposing = false;
	}

	/**
	 * Polls, since the heap can also fill up without writes, for example with new
	 * watchers.
	 */
	@Override
	public long idleNanos() {
		return RETRY_NANOS;
	}

	/**
	 * The limits of a member.
	 *
	 * @param quotaBytes the quota, {@code Long.MAX_VALUE} for none
	 * @param heap the heap that keys, leases and watchers can use
	 */
	public record Limits(long quotaBytes, HeapQuota heap) {
	}

}
