package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.TimeUnit;

import com.google.common.primitives.Longs;

/**
 * Decides when an instance without calls next asks the database for new rows. It polls
 * often while the store changes, and less often the longer nothing changes.
 * <p>
 * A lock is unused from its release until the next waiter's instance polls. While there
 * are waiters, the interval is therefore at most a small share of the time that the
 * newest waiter has waited. A short wait ends within about a millisecond of the release.
 * A long wait, such as that of a candidate in an election, only causes more polls during
 * its first seconds.
 * <p>
 * Used by the log thread, except for {@link #setLockWaiters}.
 */
final class PollSchedule {

	private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	private static final long MAX_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(125);

	private static final long MIN_WAITER_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

	/** An interval is the time since the last change or wait, divided by this number. */
	private static final int INTERVAL_DIVISOR = 32;

	private long polledNanos;

	private long changedNanos;

	private volatile int lockWaiters;

	private volatile long waitBeganNanos;

	PollSchedule(long nowNanos) {
		this.polledNanos = nowNanos;
		this.changedNanos = nowNanos;
	}

	/** Records a query, and whether it has returned changes of the store. */
	void polled(long nowNanos, boolean changed) {
		this.polledNanos = nowNanos;
		if (changed) {
			this.changedNanos = nowNanos;
		}
	}

	/** Called by the watcher thread. */
	void setLockWaiters(int count, long nowNanos) {
		if (count > this.lockWaiters) {
			this.waitBeganNanos = nowNanos;
		}
		this.lockWaiters = count;
	}

	/** Returns the time of the next poll, which may have passed. */
	long nextNanos() {
		long intervalNanos = intervalSince(this.changedNanos, MIN_INTERVAL_NANOS);
		if (this.lockWaiters > 0) {
			intervalNanos = Math.min(intervalNanos, intervalSince(this.waitBeganNanos, MIN_WAITER_INTERVAL_NANOS));
		}
		return this.polledNanos + intervalNanos;
	}

	private long intervalSince(long eventNanos, long minNanos) {
		return Longs.constrainToRange((this.polledNanos - eventNanos) / INTERVAL_DIVISOR, minNanos, MAX_INTERVAL_NANOS);
	}

}
