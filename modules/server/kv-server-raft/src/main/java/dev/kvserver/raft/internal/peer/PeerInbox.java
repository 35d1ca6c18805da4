package dev.kvserver.raft.internal.peer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import com.google.protobuf.MessageLite;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * An inbound stream from another member. Its messages are processed in order on the event
 * loop, since that loop only serves members, and a handoff to another thread would delay
 * followers. Only a few messages are requested at a time, so that flow control slows down
 * the sender if necessary.
 */
final class PeerInbox extends ServerCall.Listener<byte[]> implements PeerReplies {

	private static final int MESSAGES_AT_ONCE = 16;

	/** How long a removed member usually needs to receive the entry that removes it. */
	private static final long REMOVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

	private final AtomicLong proposalTerm = new AtomicLong();

	private final ServerCall<byte[], byte[]> call;

	private final Supplier<@Nullable PeerReceiver> current;

	private final ClusterMetrics.Peer metrics;

	private final long sender;

	private final String process;

	/** When the sender was last seen to be a member. */
	private long memberNanos = System.nanoTime();

	/** The sender's inbound connections; this stream joins with its first probe. */
	private volatile @Nullable InboundConnections inbound;

	/** Only changed while this is locked. */
	private volatile boolean closed;

	PeerInbox(ServerCall<byte[], byte[]> call, Supplier<@Nullable PeerReceiver> current, long sender, String process,
			ClusterMetrics.Peer metrics) {
		this.sender = sender;
		this.process = process;
		this.call = call;
		this.current = current;
		this.metrics = metrics;
		call.request(MESSAGES_AT_ONCE);
	}

	/** The sender's process number. */
	String process() {
		return this.process;
	}

	boolean isClosed() {
		return this.closed;
	}

	@Override
	public void onMessage(byte[] message) {
		this.metrics.receivedBytes().add(message.length);
		if (message.length < PeerMessage.HEAD_BYTES) {
			close(Status.INVALID_ARGUMENT.withDescription("the message is too short"));
			return;
		}
		PeerReceiver receiver = this.current.get();
		if (receiver == null) {
			close(Status.UNAVAILABLE.withDescription("this member is not running"));
			return;
		}
		handle(receiver, message);
	}

	/**
	 * If a message cannot be processed, for example for lack of memory, closes the stream
	 * so that the sender does not wait for a response.
	 */
	private void handle(PeerReceiver receiver, byte[] message) {
		try {
			if (PeerMessage.kind(message) == MessageKind.PROBE) {
				if (isRemovedForLong(receiver)) {
					close(Status.UNAVAILABLE.withDescription("the member was removed"));
					return;
				}
				InboundConnections known = receiver.peers().link(this.sender).inbound();
				this.inbound = known;
				known.probed(this, System.nanoTime());
			}
			receiver.handle(this.sender, message, this);
			this.call.request(1);
		}
		catch (Throwable ex) {
			close(Status.INTERNAL.withDescription("a message could not be processed").withCause(ex));
		}
	}

	/**
	 * Whether the sender was removed a while ago. Its stream must then be closed, since a
	 * member that has missed its removal only learns of it by reconnecting.
	 */
	private boolean isRemovedForLong(PeerReceiver receiver) {
		long now = System.nanoTime();
		if (!receiver.removed().test(this.sender)) {
			this.memberNanos = now;
		}
		return now - this.memberNanos > REMOVAL_NANOS;
	}

	@Override
	public AtomicLong proposalTerm() {
		return this.proposalTerm;
	}

	@Override
	public void send(MessageKind kind, long id, MessageLite content) {
		send(PeerMessage.encode(kind, id, content));
	}

	private synchronized void send(byte[] message) {
		if (!this.closed) {
			this.metrics.sentBytes().add(message.length);
			this.call.sendMessage(message);
		}
	}

	/** The other member has closed the stream, and does not need responses. */
	@Override
	public void onHalfClose() {
		close(Status.OK);
	}

	private void close(Status status) {
		if (end()) {
			this.call.close(status, new Metadata());
		}
	}

	@Override
	public void onCancel() {
		if (end()) {
			this.metrics.receiveFailures().increment();
		}
	}

	/** Returns whether the stream was open. */
	private boolean end() {
		boolean open;
		synchronized (this) {
			open = !this.closed;
			this.closed = true;
		}
		InboundConnections known = this.inbound;
		if (known != null) {
			known.closed(this);
		}
		return open;
	}

}
