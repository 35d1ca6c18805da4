package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.TimeUnit;

/**
 * Measures the gaps between the rounds of this instance. It cannot tell whether it was
 * slow itself or the database was, so it assumes that the renewals of all instances were
 * held up.
 * <ul>
 * <li>Only half a second of a <b>stall</b> counts against each lease. So a delayed
 * renewal still arrives in time, and leases still expire even if every round stalls.
 * <li>In an <b>outage</b>, calls have failed, and holders may not retry soon. So all
 * leases restart with their full time.
 * </ul>
 * Used by the log thread, unless a method says otherwise.
 */
final class DatabaseContact {

	/**
	 * A longer gap is a stall. Even the shortest lease has more time than this left when
	 * it is renewed.
	 */
	static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** A longer gap is an outage. */
	static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(DatabaseLog.TIMEOUT_SECONDS);

	private volatile long lastNanos;

	/** The end of the last stall, or of a later round that has appended a row. */
	private long writableNanos;

	/** The end of the last stall. */
	private long stalledNanos;

	private long observedNanos;

	/** Whether a round has failed since the last one that has succeeded. */
	private boolean failed;

	DatabaseContact(long nowNanos) {
		this.lastNanos = nowNanos;
		this.writableNanos = nowNanos;
		this.stalledNanos = nowNanos;
	}

	/** Makes the current gap a stall, however short it is. */
	void failed() {
		this.failed = true;
	}

	/**
	 * Notes that a round has succeeded, and that its rows were applied.
	 * @return the time that does not count against leases, 0 without a stall. A stall is
	 * assumed to begin with the last append, since reads can work while writes wait
	 */
	long succeeded(long nowNanos, boolean appended) {
		long uncountedNanos = 0;
		if (isStalled(nowNanos)) {
			uncountedNanos = Math.max(0, nowNanos - this.writableNanos - STALL_NANOS / 2);
			this.stalledNanos = nowNanos;
		}
		if (appended || isStalled(nowNanos)) {
			this.writableNanos = nowNanos;
		}
		this.observedNanos += Math.min(gapNanos(nowNanos), STALL_NANOS);
		this.lastNanos = nowNanos;
		this.failed = false;
		return uncountedNanos;
	}

	/**
	 * Returns the time of a clock that stands still while the database does not answer.
	 */
	long observedNanos() {
		return this.observedNanos;
	}

	/** Returns the time since the last round that has succeeded. Any thread. */
	long gapNanos(long nowNanos) {
		return nowNanos - this.lastNanos;
	}

	boolean isStalled(long nowNanos) {
		return this.failed || gapNanos(nowNanos) > STALL_NANOS;
	}

	/** Returns the time since the last stall. */
	long steadyNanos(long nowNanos) {
		return isStalled(nowNanos) ? 0 : nowNanos - this.stalledNanos;
	}

}
