package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.netty.handler.codec.http2.Http2FrameTypes;
import org.jspecify.annotations.Nullable;

/**
 * Sends frames to another member in order. A thread may write small frames itself, since
 * waking up another one takes longer. All other output is written by a background thread,
 * which waits for the other member if necessary.
 */
final class PeerOutput {

	private static final int BATCH_BYTES = 64 << 10;

	private final Executor blocking;

	private final SendWindow window;

	/** Closes the connection, since nothing can be sent any more. */
	private final Runnable broken;

	/** Each element has whole frames; guarded by this. */
	private final Deque<byte[]> waiting = new ArrayDeque<>();

	/** {@code null} until the connection is open; guarded by this. */
	private @Nullable OutputStream out;

	/** Whether a thread is writing; guarded by this. */
	private boolean busy;

	/** Guarded by this. */
	private boolean closed;

	PeerOutput(Executor blocking, SendWindow window, Runnable broken) {
		this.blocking = blocking;
		this.window = window;
		this.broken = broken;
	}

	/** Starts to send. */
	synchronized void open(OutputStream connection) {
		this.out = connection;
		writeWaiting();
	}

	/**
	 * Sends frames. Any thread.
	 * @param frames the frames
	 * @param direct whether the calling thread may write them. They must be a single DATA
	 * frame, and so little earlier output may be in flight that the write cannot block.
	 */
	void send(byte[] frames, boolean direct) {
		OutputStream open;
		synchronized (this) {
			if (this.closed) {
				return;
			}
			open = this.out;
			if (!direct || open == null || this.busy || !this.window.tryTake(frames.length - Http2Frames.HEAD_BYTES)) {
				this.waiting.add(frames);
				writeWaiting();
				return;
			}
			this.busy = true;
		}
		try {
			open.write(frames);
			synchronized (this) {
				this.busy = false;
				writeWaiting();
			}
		}
		catch (Throwable ex) {
			// Also catch OutOfMemoryError, which would otherwise stall the output
			// forever.
			this.broken.run();
		}
	}

	private synchronized void writeWaiting() {
		OutputStream open = this.out;
		if (open != null && !this.busy && !this.waiting.isEmpty()) {
			this.busy = true;
			try {
				this.blocking.execute(() -> writeAll(open));
			}
			catch (Throwable ex) {
				// There may be no memory for another thread.
				this.broken.run();
			}
		}
	}

	private void writeAll(OutputStream open) {
		try {
			for (byte[] next = next(); next != null; next = next()) {
				write(open, next);
			}
		}
		catch (Throwable ex) {
			// Also catch OutOfMemoryError, which would otherwise stall the output
			// forever.
			this.broken.run();
		}
	}

	/**
	 * Returns the next bytes to write. Combines small frames, such as a follower's
	 * proposals, into one write.
	 */
	private synchronized byte @Nullable [] next() {
		this.busy = !this.waiting.isEmpty();
		notifyAll();
		int count = 0;
		int bytes = 0;
		for (byte[] next : this.waiting) {
			if (bytes + next.length > BATCH_BYTES) {
				break;
			}
			bytes += next.length;
			count++;
		}
		if (count <= 1) {
			return this.waiting.poll();
		}
		ByteBuffer batch = ByteBuffer.allocate(bytes);
		for (int i = 0; i < count; i++) {
			batch.put(this.waiting.remove());
		}
		return batch.array();
	}

	/** Writes as many frames at once as the other member allows. */
	private void write(OutputStream open, byte[] frames) throws IOException {
		int written = 0;
		int at = 0;
		while (at < frames.length) {
			int payload = ByteBuffer.wrap(frames).getInt(at) >>> 8;
			if (frames[at + 3] == Http2FrameTypes.DATA && !this.window.tryTake(payload)) {
				open.write(frames, written, at - written);
				written = at;
				this.window.take(payload);
			}
			at += Http2Frames.HEAD_BYTES + payload;
		}
		open.write(frames, written, at - written);
	}

	/**
	 * Waits until the writing thread has taken all queued frames.
	 * @return {@code false} if the connection is closed
	 * @throws IOException if that takes longer than the timeout
	 */
	synchronized boolean awaitWritten(long timeoutNanos) throws InterruptedException, IOException {
		long begin = System.nanoTime();
		while (!this.waiting.isEmpty()) {
			long rest = timeoutNanos - (System.nanoTime() - begin);
			if (rest <= 0) {
				throw new IOException("the other member does not read");
			}
			TimeUnit.NANOSECONDS.timedWait(this, rest);
		}
		return !this.closed;
	}

	/** Drops what was not sent. */
	synchronized void close() {
		this.closed = true;
		this.waiting.clear();
		this.window.close();
		notifyAll();
	}

}
