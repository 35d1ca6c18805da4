package dev.kvserver.raft.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

import javax.net.ssl.SSLException;

import io.grpc.Metadata;
import io.grpc.Status;

/** The messages of one lane of a connection. */
final class PeerStream implements PeerSocket.Listener {

	private static final Pattern REJECTED = Pattern
		.compile("Received fatal alert: (bad_certificate|certificate_unknown)");

	private final PeerConnection connection;

	private final PeerSocket socket;

	private final LongConsumer notTaken;

	/** Whether the other member has accepted the stream; guarded by this. */
	private boolean accepted;

	/** Guarded by this. */
	private boolean closed;

	/**
	 * Proposals that wait until the stream is accepted, so that it is certain whether
	 * they were sent; guarded by this.
	 */
	private final List<byte[]> early = new ArrayList<>();

	private volatile long answeredNanos = System.nanoTime();

	/**
	 * Since when a request has no response, if it is later than the last one; only used
	 * by one thread.
	 */
	private long waitingNanos = this.answeredNanos;

	PeerStream(PeerConnection connection, PeerSocket.Target target, Executor blocking, LongConsumer notTaken) {
		this.connection = connection;
		this.socket = new PeerSocket(target, blocking, this);
		this.notTaken = notTaken;
		blocking.execute(this.socket::run);
	}

	/** Sends a proposal as {@link #send}. */
	void propose(byte[] message, boolean direct) {
		synchronized (this) {
			if (!this.closed) {
				if (this.accepted) {
					send(message, direct);
				}
				else {
					this.early.add(message);
				}
				return;
			}
		}
		this.notTaken.accept(PeerMessage.id(message));
	}

	/**
	 * Sends another message. Can be called by any thread, and does not block.
	 * @param message the message
	 * @param direct whether the calling thread may write it, see {@link PeerOutput#send}
	 */
	void send(byte[] message, boolean direct) {
		this.connection.sending(message);
		this.socket.send(message, direct);
	}

	long answeredNanos() {
		return this.answeredNanos;
	}

	/** Called repeatedly for requests without a response, until they time out. */
	void waiting(long sinceNanos) {
		if (this.waitingNanos - this.answeredNanos <= 0) {
			this.waitingNanos = sinceNanos;
		}
	}

	/** Returns whether there was no response to requests, or to a ping. */
	boolean isSilent(long nowNanos, long limitNanos) {
		boolean waits = this.waitingNanos - this.answeredNanos > 0;
		return (waits && nowNanos - this.waitingNanos > limitNanos) || this.socket.isSilent(nowNanos);
	}

	void close() {
		this.socket.close();
	}

	@Override
	public void accepted(Metadata headers) {
		synchronized (this) {
			this.accepted = true;
			List<byte[]> sent = List.copyOf(this.early);
			this.early.clear();
			sent.forEach((message) -> send(message, false));
		}
		this.connection.opened(headers);
	}

	@Override
	public void received(byte[] message) {
		this.connection.receiving(message);
		if (PeerMessage.kind(message) == MessageKind.PROPOSAL) {
			this.notTaken.accept(PeerMessage.id(message));
		}
		else {
			this.connection.received(message);
		}
		// After the request was removed, see waiting(long).
		this.answeredNanos = System.nanoTime();
	}

	@Override
	public void ended(Status status) {
		List<byte[]> unsent;
		synchronized (this) {
			this.closed = true;
			unsent = List.copyOf(this.early);
			this.early.clear();
		}
		unsent.forEach((message) -> this.notTaken.accept(PeerMessage.id(message)));
		String reason = String.valueOf(status.getDescription());
		if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
			this.connection.refused(reason);
		}
		Throwable root = null;
		for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
			this.connection.failed(cause);
			root = cause;
		}
		this.connection.end((root != null) ? describe(root)
				: (status.getDescription() != null) ? reason : status.getCode().toString());
	}

	/** Uses etcd's text if the other member has rejected the certificate of this one. */
	private static String describe(Throwable failure) {
		boolean rejected = failure instanceof SSLException
				&& REJECTED.matcher(String.valueOf(failure.getMessage())).find();
		return rejected ? "remote error: tls: bad certificate; the log of that member has the reason"
				: failure.toString();
	}

}
