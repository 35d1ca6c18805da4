package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.TimeUnit;

/**
 * Closes connections that cause work without purpose, such as streams that are reset at
 * once and frames without effect. After too many resets, open streams may finish, since
 * they may belong to other clients of a proxy. The cost of single frames is already
 * limited by the duration of a turn. Confined to the connection's event loop.
 */
final class FloodGuard {

	private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

	private static final int USELESS_MAX = 10_000;

	private final Http2Connection connection;

	private final int resetsMax;

	private int resets;

	private long beginNanos;

	/** Consecutive frames without effect. */
	private int useless;

	FloodGuard(Http2Connection connection, int resetsMax) {
		this.connection = connection;
		this.resetsMax = resetsMax;
	}

	/** Counts a stream that the client has reset, or has forced the server to reset. */
	void reset() {
		if (this.resetsMax == 0) {
			return;
		}
		long now = System.nanoTime();
		if (this.resets == 0 || now - this.beginNanos > WINDOW_NANOS) {
			this.beginNanos = now;
			this.resets = 0;
		}
		if (++this.resets <= this.resetsMax) {
			return;
		}
		if (this.connection.streams().count() == 0) {
			this.connection.fail(new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too many resets"));
		}
		else if (this.resets / 2 > this.resetsMax) {
			this.connection.stop();
		}
		else {
			this.connection.drain();
		}
	}

	/**
	 * Allows for the frames that a client sends for a stream that the server has ended.
	 */
	void evicted() {
		this.useless = Math.max(-USELESS_MAX * 100, this.useless - 2);
	}

	void useful() {
		this.useless = Math.min(0, this.useless);
	}

	void useless() {
		if (++this.useless > USELESS_MAX) {
			this.connection.fail(new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too many frames without effect"));
		}
	}

}
