package dev.kvserver.server.internal.transport.http2;

import io.netty.handler.codec.http2.Http2FrameTypes;

/**
 * The flow control for data that a client sends on a connection. Confined to the
 * connection's event loop.
 * <p>
 * The connection window starts with the size that HTTP/2 prescribes, and doubles with
 * each update. These updates are never withheld, since that would stop all clients behind
 * a proxy. Instead, the stream windows apply backpressure to individual requests. While a
 * lot of received data is waiting to be processed, the initial stream window is narrowed.
 * Further requests then wait in the client, unless they are small enough for the narrow
 * window.
 */
final class ReceiveWindow {

	private static final int MAX_UNREAD_BYTES = 1 << 20;

	private static final int NARROW_BYTES = 1 << 10;

	private final Http2Connection connection;

	private final int maxBytes;

	/** The size of the window. */
	private int bytes = Frames.FIRST_WINDOW;

	/** The number of bytes received since the last window update. */
	private int unreturned;

	/** The memory used by all requests that are waiting to be processed. */
	private long unreadBytes;

	/** The initial window of streams, as last sent to the client. */
	private int streamBytes = Frames.FIRST_WINDOW;

	ReceiveWindow(Http2Connection connection, int maxBytes) {
		this.connection = connection;
		this.maxBytes = maxBytes;
	}

	void addUnread(long more) {
		this.unreadBytes += more;
	}

	/** Narrows or restores the initial window of streams. Called between frames. */
	void adjust() {
		boolean narrow = this.unreadBytes > (isNarrow() ? 0 : MAX_UNREAD_BYTES);
		if (narrow == isNarrow()) {
			return;
		}
		this.streamBytes = narrow ? NARROW_BYTES : Frames.FIRST_WINDOW;
		this.connection.writeStreamWindow(this.streamBytes);
		if (narrow) {
			// The setting also shrinks the windows of open streams.
			for (Http2Stream stream : this.connection.streams().all()) {
				this.connection.streams().returnWindow(stream);
			}
		}
	}

	boolean isNarrow() {
		return this.streamBytes == NARROW_BYTES;
	}

	/**
	 * Returns the number of bytes to add to a stream's window.
	 * @param left the stream's remaining window in bytes, calculated as if the initial
	 * window had not been narrowed
	 * @return the increment, or 0 if the remaining window is large enough
	 */
	int streamUpdate(int left) {
		int cut = Frames.FIRST_WINDOW - this.streamBytes;
		return (left - cut > this.streamBytes / 2) ? 0 : Math.max(this.maxBytes, Frames.FIRST_WINDOW + cut) - left;
	}

	/**
	 * Counts received bytes. The client cannot overrun the window, since an update is
	 * sent when half of the window is used, and a frame is smaller than the other half.
	 */
	void receive(int received) {
		this.unreturned += received;
		if (this.unreturned >= this.bytes / 2) {
			int more = Math.min(this.bytes, this.maxBytes - this.bytes);
			this.connection.output().frame(Http2FrameTypes.WINDOW_UPDATE, 0, this.unreturned + more);
			this.bytes += more;
			this.unreturned = 0;
		}
	}

}
