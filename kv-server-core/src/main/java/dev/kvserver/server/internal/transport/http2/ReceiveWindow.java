package dev.kvserver.server.internal.transport.http2;

/**
 * The flow-control window for data that a client sends on a connection. It starts with
 * the size that HTTP/2 prescribes, and doubles with each update. It is never withheld,
 * since that would stop all clients of a proxy: the windows of streams hold back single
 * requests. Confined to the connection's event loop.
 */
final class ReceiveWindow {

	private final Http2Connection connection;

	private final int bytesMax;

	/** The size of the window. */
	private int bytes = Frames.FIRST_WINDOW;

	/** Received since the last window update. */
	private int unreturned;

	ReceiveWindow(Http2Connection connection, int bytesMax) {
		this.connection = connection;
		this.bytesMax = bytesMax;
	}

	/** A frame is smaller than half of the window, so it cannot exceed it. */
	void receive(int received) {
		this.unreturned += received;
		if (this.unreturned >= this.bytes / 2) {
			int more = Math.min(this.bytes, this.bytesMax - this.bytes);
			this.connection.output().frame(Frames.WINDOW_UPDATE, 0, this.unreturned + more);
			this.bytes += more;
			this.unreturned = 0;
		}
	}

}
