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

	private static final int MAX_USELESS = 10_000;

	/** Changing the windows of this many streams takes less than a tenth of a second. */
	private static final int MAX_CHANGED_WINDOWS = 2_000_000;

	private final Http2Connection connection;

	private final int maxResets;

	private final boolean peerPort;

	private int resets;

	private long beginNanos;

	private long changedWindows;

	private long firstChangeNanos;

	/** Consecutive frames without effect. */
	private int useless;

	FloodGuard(Http2Connection connection, Http2Limits limits) {
		this.connection = connection;
		this.maxResets = limits.maxResets();
		this.peerPort = limits.peerPort();
	}

	/**
	 * Counts a stream that the client has reset before its first response, or has forced
	 * the server to reset.
	 */
	void reset() {
		// A replica resets a forwarded call whenever one of its clients cancels.
		if (this.maxResets == 0 || (this.peerPort && this.connection.account().isLoggedIn())) {
			return;
		}
		long now = System.nanoTime();
		if (this.resets == 0 || now - this.beginNanos > WINDOW_NANOS) {
			this.beginNanos = now;
			this.resets = 0;
		}
		if (++this.resets <= this.maxResets) {
			return;
		}
		if (this.connection.streams().count() == 0) {
			this.connection.fail(new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too many resets"));
		}
		else if (this.resets / 2 > this.maxResets) {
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
		this.useless = Math.max(-MAX_USELESS * 100, this.useless - 2);
	}

	/**
	 * Counts the streams whose windows a setting changes.
	 * @throws ConnectionError if there were too many
	 */
	void changeWindows(int streams) {
		long now = System.nanoTime();
		if (this.changedWindows == 0 || now - this.firstChangeNanos > WINDOW_NANOS) {
			this.firstChangeNanos = now;
			this.changedWindows = 0;
		}
		this.changedWindows += streams;
		if (this.changedWindows > MAX_CHANGED_WINDOWS) {
			throw new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too many changes of the initial window");
		}
	}

	void useful() {
		this.useless = Math.min(0, this.useless);
	}

	void useless() {
		if (++this.useless > MAX_USELESS) {
			this.connection.fail(new ConnectionError(Http2Error.ENHANCE_YOUR_CALM, "too many frames without effect"));
		}
	}

}
