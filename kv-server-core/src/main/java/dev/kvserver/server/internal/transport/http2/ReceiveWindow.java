package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * The flow-control window for data that a client sends on a connection. It starts with
 * the size that HTTP/2 prescribes, and grows for clients that send large requests, as
 * long as the windows of all connections leave enough memory: what they allow can arrive
 * at any time. Confined to the connection's event loop.
 */
final class ReceiveWindow {

	/** A window of which half is used within this time may limit the rate. */
	private static final long FAST_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Http2Connection connection;

	private final int bytesMax;

	private final boolean followsRate;

	private final MemoryBudget windows;

	/** The size of the window. */
	private int bytes = Frames.FIRST_WINDOW;

	/** How much the client may send now. */
	private int room = Frames.FIRST_WINDOW;

	/** Received since the last window update. */
	private int unreturned;

	/** When the last window update was sent, if the window follows the rate. */
	private long returnedNanos = System.nanoTime();

	ReceiveWindow(Http2Connection connection, Http2Limits limits) {
		this.connection = connection;
		this.bytesMax = limits.windowBytes();
		this.followsRate = limits.windowsFollowRate();
		this.windows = limits.memory().windows();
	}

	void receive(int received) {
		this.room -= received;
		this.unreturned += received;
		if (this.room < 0) {
			throw new ConnectionError(Http2Error.FLOW_CONTROL_ERROR, "flow-control window exceeded");
		}
		giveBack();
	}

	/**
	 * Sends a window update if much was received and the memory allows it.
	 */
	void giveBack() {
		if (2 * this.unreturned >= this.bytes && this.connection.memory().isReceiving()) {
			int more = this.unreturned + grow();
			this.connection.output().frame(Frames.WINDOW_UPDATE, 0, more);
			this.room += more;
			this.unreturned = 0;
		}
	}

	/**
	 * Doubles the window if a large part of it is used by incomplete requests, or if it
	 * limits the rate.
	 */
	private int grow() {
		int more = Math.min(this.bytes, this.bytesMax - this.bytes);
		boolean small = isUsedFast() || this.connection.memory().requestBytes() >= this.bytes / 4;
		if (more <= 0 || !small || !this.windows.tryTake(more)) {
			return 0;
		}
		this.bytes += more;
		return more;
	}

	private boolean isUsedFast() {
		if (!this.followsRate) {
			return false;
		}
		long before = this.returnedNanos;
		this.returnedNanos = System.nanoTime();
		return this.returnedNanos - before < FAST_NANOS;
	}

	/** Releases the memory of the window. */
	void close() {
		this.windows.release(this.bytes - Frames.FIRST_WINDOW);
		this.bytes = Frames.FIRST_WINDOW;
	}

}
