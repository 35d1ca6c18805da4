package dev.kvserver.raft.internal.peer;

import java.util.concurrent.TimeUnit;

/**
 * How long another member may take to accept a call, or to respond. With a fixed timeout,
 * a member that is short of CPU would never finish a TLS handshake, since each retry uses
 * up more CPU. So the timeout grows whenever it was too short, and shrinks while the
 * member responds fast. Thread-safe.
 */
final class PeerTimeout {

	private static final int MAX_FACTOR = 16;

	/** How long responses must stay fast before the timeout is halved. */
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
	 * The timeout for opening a TLS connection. The first handshake of a JVM takes by far
	 * the longest, so it gets the maximum.
	 */
	synchronized long handshakeNanos() {
		return this.opened ? this.nanos : MAX_FACTOR * this.minNanos;
	}

	/** Called when a call has opened, with the time that opening it took. */
	synchronized void opened(long tookNanos, long nowNanos) {
		this.opened = true;
		needed(tookNanos, nowNanos);
	}

	/**
	 * Raises the timeout to twice the time that the member has needed, up to the maximum.
	 */
	synchronized void needed(long tookNanos, long nowNanos) {
		if (2 * tookNanos > this.nanos) {
			this.changedNanos = nowNanos;
			this.nanos = Math.min(MAX_FACTOR * this.minNanos, 2 * tookNanos);
		}
	}

}
