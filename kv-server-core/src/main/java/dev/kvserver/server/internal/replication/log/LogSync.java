package dev.kvserver.server.internal.replication.log;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.SyncPolicy;

/**
 * Syncs a log that acknowledges entries before it syncs them. It runs on the thread that
 * appends, so that it can enforce both the policy's interval and its maximum number of
 * unsynced writes.
 */
public final class LogSync implements Agent {

	private final SegmentLog log;

	private final SyncPolicy.Interval policy;

	private final Clock clock;

	/** Whether the last call to {@link #doWork()} left entries unsynced. */
	private boolean waiting;

	private long dueNanos;

	/**
	 * Creates the agent.
	 * @param log the log
	 * @param policy when to sync it
	 * @param clock the clock for the interval
	 */
	public LogSync(SegmentLog log, SyncPolicy.Interval policy, Clock clock) {
		this.log = log;
		this.policy = policy;
		this.clock = clock;
	}

	@Override
	public int doWork() {
		long unsynced = this.log.lastIndex() - this.log.syncedIndex();
		if (unsynced == 0) {
			this.waiting = false;
			return 0;
		}
		long nowNanos = this.clock.nanoTime();
		if (!this.waiting) {
			this.waiting = true;
			this.dueNanos = nowNanos + this.policy.interval().toNanos();
		}
		if (unsynced <= this.policy.maxWrites() && nowNanos - this.dueNanos < 0) {
			return 0;
		}
		this.log.sync();
		this.waiting = false;
		return 1;
	}

	@Override
	public long idleNanos() {
		return this.waiting ? Math.max(1, this.dueNanos - this.clock.nanoTime()) : Long.MAX_VALUE;
	}

}
