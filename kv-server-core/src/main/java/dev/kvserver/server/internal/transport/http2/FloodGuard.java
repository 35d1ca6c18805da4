package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.TimeUnit;

import io.netty.handler.codec.http2.Http2Error;

/**
 * Closes connections that cause useless work, for example by resetting streams
 * immediately or by sending frames that have no effect. If a connection is closed for too
 * many resets, its open streams are allowed to finish, since they may belong to other
 * clients behind the same proxy. The cost of individual frames needs no check here,
 * because {@link Http2Connection} processes input in time-limited turns. Confined to the
 * connection's event loop.
 */
final class FloodGuard {

	private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

	private static final int MAX_USELESS = 10_000;

	/**
	 * The limit for changes to the flow-control windows of streams. Making this many
	 * changes takes less than a tenth of a second.
	 */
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
	 * Counts a stream reset. Either the client reset the stream before the server began
	 * to respond, or the client forced the server to reset it.
	 */
	void reset() {
		// Resets from an authenticated peer are not counted, because a peer resets a
		// forwarded call whenever its own client cancels that call.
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
	 * Raises the allowance for useless frames, since the client may still send frames for
	 * a stream that the server has evicted.
	 */
	void evicted() {
		this.useless = Math.max(-MAX_USELESS * 100, this.useless - 2);
	}

	/**
	 * Counts the streams that are affected when the client changes the initial window
	 * size.
	 * @throws ConnectionError if the client has caused too many window changes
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
