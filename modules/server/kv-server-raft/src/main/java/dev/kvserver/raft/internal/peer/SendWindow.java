package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.io.InterruptedIOException;

/**
 * The HTTP/2 flow-control windows for sending: one for the connection, and one for its
 * only stream. Thread-safe.
 */
final class SendWindow {

	/** Guarded by this. */
	private long connection = Http2Frames.FIRST_WINDOW;

	/** Can be negative after a change of the settings; guarded by this. */
	private long stream = Http2Frames.FIRST_WINDOW;

	/** The initial stream window size; guarded by this. */
	private int initial = Http2Frames.FIRST_WINDOW;

	/** Guarded by this. */
	private boolean closed;

	synchronized boolean tryTake(int bytes) {
		if (Math.min(this.connection, this.stream) < bytes) {
			return false;
		}
		this.connection -= bytes;
		this.stream -= bytes;
		return true;
	}

	/** Waits until both windows allow this many bytes, and consumes them. */
	synchronized void take(int bytes) throws IOException {
		while (!tryTake(bytes)) {
			if (this.closed) {
				throw new IOException("the connection is closed");
			}
			try {
				wait();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				throw new InterruptedIOException();
			}
		}
	}

	synchronized void update(int streamId, int bytes) {
		if (streamId == Http2Frames.CONNECTION) {
			this.connection += bytes;
		}
		else {
			this.stream += bytes;
		}
		notifyAll();
	}

	/** Called when the other member sets the initial stream window size. */
	synchronized void resize(int size) {
		this.stream += size - this.initial;
		this.initial = size;
		notifyAll();
	}

	synchronized void close() {
		this.closed = true;
		notifyAll();
	}

}
