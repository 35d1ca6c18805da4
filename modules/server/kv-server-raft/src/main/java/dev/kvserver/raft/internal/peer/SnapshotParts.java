package dev.kvserver.raft.internal.peer;

import java.util.ArrayDeque;
import java.util.Deque;

import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** The parts of another member's snapshot. Not thread-safe, except for closing. */
public final class SnapshotParts implements AutoCloseable {

	private static final int MAX_PARTS = 2;

	private static final long POLL_MILLIS = 50;

	private final CallAttempt call;

	/** Guarded by this. */
	private final Deque<byte[]> parts = new ArrayDeque<>();

	/** {@code null} while more parts may follow; guarded by this. */
	private @Nullable Status end;

	SnapshotParts(PeerRoute route) {
		this.call = new CallAttempt(route, PeerMethods.SNAPSHOT, new Incoming());
		this.call.start();
	}

	/**
	 * Whether there is another part. Blocks until that is known.
	 * @return {@code false} if there is none
	 * @throws io.grpc.StatusRuntimeException if the other member or the network has
	 * failed, or this is closed
	 */
	public boolean hasNext() {
		while (!await()) {
			if (this.call.isSilent(System.nanoTime())) {
				end(Status.UNAVAILABLE.withDescription(PeerRoute.NO_RESPONSE));
			}
		}
		synchronized (this) {
			if (this.parts.isEmpty() && !requireNonNull(this.end).isOk()) {
				throw this.end.asRuntimeException();
			}
			return !this.parts.isEmpty();
		}
	}

	/**
	 * Waits briefly for a part or the end of the stream. Returns whether either has
	 * arrived.
	 */
	private synchronized boolean await() {
		if (this.parts.isEmpty() && this.end == null) {
			pause();
		}
		return !this.parts.isEmpty() || this.end != null;
	}

	@SuppressWarnings("WaitNotInLoop") // the callers have the loops
	private synchronized void pause() {
		try {
			wait(POLL_MILLIS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			end(Status.CANCELLED.withCause(ex));
		}
	}

	/**
	 * The next part, after {@link #hasNext()} has returned {@code true}.
	 * @return the part, at most a megabyte
	 */
	public synchronized byte[] next() {
		notifyAll();
		return this.parts.remove();
	}

	private synchronized void add(byte[] part) {
		while (this.end == null && this.parts.size() >= MAX_PARTS) {
			pause();
		}
		if (this.end == null) {
			this.parts.add(part);
			notifyAll();
		}
	}

	private synchronized void end(Status status) {
		if (this.end == null) {
			this.end = status;
			notifyAll();
		}
	}

	/** Ends the transfer. Can be called by any thread. */
	@Override
	public void close() {
		end(Status.CANCELLED);
		this.call.close();
	}

	private final class Incoming implements PeerCall.Listener {

		@Override
		public void accepted(Metadata headers) {
			// Only the parts are needed.
		}

		@Override
		public void received(byte[] message) {
			add(message);
		}

		@Override
		public void ended(Status status) {
			end(status);
		}

	}

}
