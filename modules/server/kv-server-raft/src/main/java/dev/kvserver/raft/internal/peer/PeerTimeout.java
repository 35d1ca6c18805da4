package dev.kvserver.raft.internal.peer;

import java.util.concurrent.TimeUnit;

/**
 * How long another member may take to accept a call, or to respond. With a fixed time, a
 * member that lacks processor time would never finish a TLS handshake, since each new one
 * takes more of that time. So the timeout grows whenever it was too short, and shrinks
 * while the member responds fast. Thread-safe.
 */
final class PeerTimeout {

	private static final int MAX_FACTOR = 16;

	/** The time with fast responses after which the timeout is halved. */
	private static final long SHRINK_NANOS = TimeUnit.SECONDS.toNanos(5);

	/** The timeout does not shrink below this many round trips. */
	private static final int MIN_ROUND_TRIPS = 4;

	private final long minNanos;

	/** Guarded by this. */
	private long nanos;

	/** Guarded by this. */
	private long changedNanos = System.nanoTime();

	/** Whether a call was ever open; guarded by this. */
	private boolean opened;

	PeerTimeout(long minNanos) {
		this.minNanos = minNanos;
		this.nanos = minNanos;
	}

	synchronized long nanos() {
		return this.nanos;
	}

	/** Called for each round trip. */
	synchronized void responded(long roundTripNanos, long nowNanos) {
		if (MIN_ROUND_TRIPS * roundTripNanos > this.nanos / 2) {
			this.changedNanos = nowNanos;
		}
		else if (nowNanos - this.changedNanos > SHRINK_NANOS) {
			this.changedNanos = nowNanos;
			this.nanos = Math.max(this.minNanos, this.nanos / 2);
		}
	}

	/**
	 * The time for a connection with TLS. The first handshake of a JVM takes by far the
	 * longest, so it gets the maximum.
	 */
	synchronized long handshakeNanos() {
		return this.opened ? this.nanos : MAX_FACTOR * this.minNanos;
	}

	/** Called when a call is open after some time. */
	synchronized void opened(long tookNanos, long nowNanos) {
		this.opened = true;
		needed(tookNanos, nowNanos);
	}

	/** Called when the member has needed at least so long. Allows twice as much. */
	synchronized void needed(long tookNanos, long nowNanos) {
		if (2 * tookNanos > this.nanos) {
			this.changedNanos = nowNanos;
			this.nanos = Math.min(MAX_FACTOR * this.minNanos, 2 * tookNanos);
		}
	}

}
