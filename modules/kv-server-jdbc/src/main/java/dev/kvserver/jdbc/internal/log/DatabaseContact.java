package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.TimeUnit;

/**
 * Measures the gaps between the rounds of this instance. It cannot tell whether it was
 * slow itself or the database was, so it assumes that the renewals of all instances were
 * held up.
 * <ul>
 * <li>After a <b>stall</b>, they are still on their way. Decisions about leases wait
 * until the contact is steady again, or until they are older than any stall.
 * <li>After an <b>outage</b>, their callers may have given up, so the time of all leases
 * has to start again.
 * </ul>
 * Used by the thread of the log, unless a method says otherwise.
 */
final class DatabaseContact {

	/** A longer gap is a stall. The shortest lease has more left when it is renewed. */
	static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** A longer gap is an outage. */
	private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(3);

	private static final long FOREVER_NANOS = Long.MAX_VALUE / 2;

	private volatile long lastNanos;

	private long observedNanos;

	/** Whether a round has failed since the last one that has succeeded. */
	private boolean failed;

	/** The end of the last stall. */
	private long stalledNanos;

	/** The last round in which the contact was steady. */
	private long steadyNanos;

	DatabaseContact(long nowNanos) {
		this.lastNanos = nowNanos;
		this.stalledNanos = nowNanos - STALL_NANOS;
		this.steadyNanos = nowNanos;
	}

	/** Counts as a stall, since writes can have failed while this instance only read. */
	void failed() {
		this.failed = true;
	}

	/** Notes that a round has succeeded, and that its rows were applied. */
	void made(long nowNanos) {
		if (isStalled(nowNanos)) {
			this.stalledNanos = nowNanos;
		}
		this.failed = false;
		this.observedNanos += Math.min(nowNanos - this.lastNanos, STALL_NANOS);
		this.lastNanos = nowNanos;
		if (isSteadyFor(STALL_NANOS)) {
			this.steadyNanos = nowNanos;
		}
	}

	/**
	 * Returns the time of a clock that stands still while the database does not answer.
	 */
	long observedNanos() {
		return this.observedNanos;
	}

	/** Whether the gap up to the given time is at least a stall. */
	boolean isStalled(long nanos) {
		return this.failed || nanos - this.lastNanos > STALL_NANOS;
	}

	/**
	 * Whether the gap up to the given time is an outage. If slow rounds follow each
	 * other, but no call times out, only the first one is, or no lease would ever end.
	 */
	boolean isOutage(long nanos) {
		return isLost(nanos)
				&& (this.failed || !isSlow() || nanos - this.lastNanos > DatabaseConsensus.REQUEST_TIMEOUT_NANOS);
	}

	/** Whether the database has been silent for as long as an outage. Any thread. */
	boolean isLost(long nanos) {
		return nanos - this.lastNanos > OUTAGE_NANOS;
	}

	/** Whether the rounds of so long a time had no stall. */
	boolean isSteadyFor(long nanos) {
		return this.lastNanos - this.stalledNanos >= nanos;
	}

	/** Whether stalls have followed each other for as long as an outage takes. */
	boolean isSlow() {
		return this.lastNanos - this.steadyNanos > OUTAGE_NANOS;
	}

	/** Returns the age from which a decision of the leader may be sent. */
	long decisionDelayNanos(long nowNanos) {
		if (isStalled(nowNanos)) {
			return FOREVER_NANOS;
		}
		return isSteadyFor(STALL_NANOS) ? 0 : OUTAGE_NANOS + STALL_NANOS;
	}

}
