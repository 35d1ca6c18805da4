package dev.kvserver.server.internal.transport.http2;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * The flow-control window for data that a client sends on a connection. It starts with
 * the size that HTTP/2 prescribes, and grows for clients that send large requests, as
 * long as the windows of all connections leave enough memory: what they allow can arrive
 * at any time. Confined to the connection's event loop.
 */
final class ReceiveWindow {

	private final Http2Connection connection;

	private final int bytesMax;

	private final MemoryBudget windows;

	/** The size of the window. */
	private int bytes = Frames.FIRST_WINDOW;

	/** How much the client may send now. */
	private int room = Frames.FIRST_WINDOW;

	/** Received since the last window update. */
	private int unreturned;

	ReceiveWindow(Http2Connection connection, Http2Limits limits) {
		this.connection = connection;
		this.bytesMax = limits.windowBytes();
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

	/** Doubles the window if a large part of it is used by incomplete requests. */
	private int grow() {
		int more = Math.min(this.bytes, this.bytesMax - this.bytes);
		if (more <= 0 || this.connection.memory().held() < this.bytes / 4 || !this.windows.tryTake(more)) {
			return 0;
		}
		this.bytes += more;
		return more;
	}

	/** Releases the memory of the window. */
	void close() {
		this.windows.release(this.bytes - Frames.FIRST_WINDOW);
		this.bytes = Frames.FIRST_WINDOW;
	}

}
