package dev.kvserver.server.options;

import java.time.Duration;

/**
 * Pings on HTTP/2 connections, in both directions. Times are at most 100 years.
 *
 * @param minTime the shortest time between pings of a client. A client that sends them
 * more often is disconnected; 0 allows any number
 * @param permitWithoutStream whether clients may send pings while they have no call
 * @param interval how long a connection is idle before the server sends a ping; 0
 * disables these pings
 * @param timeout how long the server waits for the response to its ping before it closes
 * the connection; above 0
 */
public record KeepaliveOptions(Duration minTime, boolean permitWithoutStream, Duration interval, Duration timeout) {

	/**
	 * etcd's defaults, except that clients without calls may send pings: idle clients of
	 * jetcd do.
	 */
	public static final KeepaliveOptions DEFAULTS = new KeepaliveOptions(Duration.ofSeconds(5), true,
			Duration.ofHours(2), Duration.ofSeconds(20));

	/**
	 * Checks the values.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public KeepaliveOptions {
		Checks.notNegative(minTime, "keepalive.minTime");
		Checks.notNegative(interval, "keepalive.interval");
		Checks.positive(timeout, "keepalive.timeout");
	}

	/** Returns a copy with another {@link #minTime()}. */
	public KeepaliveOptions withMinTime(Duration value) {
		return new KeepaliveOptions(value, this.permitWithoutStream, this.interval, this.timeout);
	}

	/** Returns a copy with another {@link #permitWithoutStream()}. */
	public KeepaliveOptions withPermitWithoutStream(boolean value) {
		return new KeepaliveOptions(this.minTime, value, this.interval, this.timeout);
	}

	/** Returns a copy with another {@link #interval()}. */
	public KeepaliveOptions withInterval(Duration value) {
		return new KeepaliveOptions(this.minTime, this.permitWithoutStream, value, this.timeout);
	}

	/** Returns a copy with another {@link #timeout()}. */
	public KeepaliveOptions withTimeout(Duration value) {
		return new KeepaliveOptions(this.minTime, this.permitWithoutStream, this.interval, value);
	}

}
