package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.TimeUnit;

/**
 * Limits a client's pings in the same way as grpc-go. A ping that comes too early is a
 * strike, and the third strike closes the connection. The count is reset whenever the
 * server sends headers or data.
 */
final class PingPolicy {

	private static final int MAX_STRIKES = 2;

	/** The minimum time between two pings while no stream is open. */
	private static final long MIN_IDLE_NANOS = TimeUnit.HOURS.toNanos(2);

	private final Http2Limits limits;

	private boolean pinged;

	private long lastNanos;

	private int strikes;

	private boolean cleared;

	PingPolicy(Http2Limits limits) {
		this.limits = limits;
	}

	/** Called when headers or data are sent. */
	void clear() {
		this.cleared = true;
	}

	/**
	 * Counts a ping.
	 * @param nowNanos when it arrived
	 * @param hasStreams whether a stream is open
	 * @return whether the connection has to be closed
	 */
	boolean exceedsLimit(long nowNanos, boolean hasStreams) {
		boolean idle = !hasStreams && !this.limits.pingsWithoutStream();
		long min = idle ? MIN_IDLE_NANOS : this.limits.minPingNanos();
		if (this.cleared) {
			this.cleared = false;
			this.strikes = 0;
		}
		else if (this.pinged && nowNanos - this.lastNanos < min) {
			this.strikes++;
		}
		this.pinged = true;
		this.lastNanos = nowNanos;
		return this.strikes > MAX_STRIKES;
	}

}
