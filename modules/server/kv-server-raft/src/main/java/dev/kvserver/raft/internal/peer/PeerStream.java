package dev.kvserver.raft.internal.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

import com.google.protobuf.Int64Value;
import io.grpc.Metadata;
import io.grpc.Status;

/** The messages of one stream of a connection. */
final class PeerStream implements PeerCall.Listener {

	private final PeerConnection connection;

	private final CallAttempt call;

	private final LongConsumer notTaken;

	/** Whether the call is open; only changed while this is locked. */
	private volatile boolean accepted;

	/** Guarded by this. */
	private boolean closed;

	/**
	 * Messages that wait until the call is open. It is certain that they were not sent;
	 * guarded by this.
	 */
	private final List<byte[]> early = new ArrayList<>();

	/** The term of the last proposal; guarded by this. */
	private long proposalTerm;

	private volatile long answeredNanos;

	PeerStream(PeerConnection connection, PeerRoute route, LongConsumer notTaken) {
		this.connection = connection;
		this.call = new CallAttempt(route, PeerMethods.MESSAGES, this);
		this.notTaken = notTaken;
		this.call.start();
	}

	/**
	 * Sends a message. Can be called by any thread, and does not block.
	 * @param message the message
	 * @param direct whether the calling thread may write it, see {@link PeerOutput#send}
	 */
	void send(byte[] message, boolean direct) {
		synchronized (this) {
			if (!this.closed) {
				if (this.accepted) {
					this.connection.sending(message);
					this.call.send(message, direct);
				}
				else {
					this.early.add(message);
				}
				return;
			}
		}
		dropped(message);
	}

	/** Sends a proposal, preceded by a TERM message if the term has changed. */
	synchronized void propose(byte[] message, long term, boolean direct) {
		if (term != this.proposalTerm) {
			this.proposalTerm = term;
			send(PeerMessage.encode(MessageKind.TERM, 0, Int64Value.of(term)), false);
		}
		send(message, direct);
	}

	/** Reports an unsent proposal. Other requests fail when the connection closes. */
	private void dropped(byte[] message) {
		if (PeerMessage.kind(message) == MessageKind.PROPOSAL) {
			this.notTaken.accept(PeerMessage.id(message));
		}
	}

	boolean isAccepted() {
		return this.accepted;
	}

	/**
	 * How long the call has been silent since a request was sent; 0 if it is not open.
	 */
	long silentNanos(long requestNanos, long nowNanos) {
		return this.accepted ? Math.min(nowNanos - requestNanos, nowNanos - this.answeredNanos) : 0;
	}

	/** See {@link CallAttempt#isSilent}. */
	boolean isSilent(long nowNanos) {
		return this.call.isSilent(nowNanos);
	}

	void close() {
		this.call.close();
	}

	@Override
	public void accepted(Metadata headers) {
		if (!this.connection.opened(headers)) {
			return;
		}
		synchronized (this) {
			this.answeredNanos = System.nanoTime();
			this.accepted = true;
			List<byte[]> sent = List.copyOf(this.early);
			this.early.clear();
			sent.forEach((message) -> send(message, false));
		}
	}

	@Override
	public void received(byte[] message) {
		this.answeredNanos = System.nanoTime();
		this.connection.received(message);
	}

	@Override
	public void ended(Status status) {
		List<byte[]> unsent;
		synchronized (this) {
			this.closed = true;
			unsent = List.copyOf(this.early);
			this.early.clear();
		}
		unsent.forEach(this::dropped);
		this.connection.end(PeerException.describe(status));
	}

}
