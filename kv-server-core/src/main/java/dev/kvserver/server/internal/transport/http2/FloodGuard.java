package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.TimeUnit;

/**
 * Closes connections that cause work without purpose, such as streams that are reset at
 * once and frames without effect. The cost of single frames is already limited by the
 * duration of a turn. Confined to the connection's event loop.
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
		if (++this.resets > this.resetsMax) {
			this.connection.fail(new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too many resets"));
		}
	}

	void useful() {
		this.useless = 0;
	}

	void useless() {
		if (++this.useless > USELESS_MAX) {
			this.connection.fail(new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too many frames without effect"));
		}
	}

}
