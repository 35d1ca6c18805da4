package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import com.google.protobuf.MessageLite;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A connection that this member opens at another member's request. This member receives
 * requests on it, or sends a snapshot.
 */
final class ReverseConnection implements PeerCall.Listener, PeerReplies, SnapshotSink {

	private final AtomicLong proposalTerm = new AtomicLong();

	private final long memberId;

	private final boolean snapshot;

	private final Supplier<@Nullable PeerReceiver> current;

	private final Executor blocking;

	private final ClusterMetrics.Peer metrics;

	private final PeerSocket socket;

	private volatile boolean ended;

	/**
	 * Creates the connection without connecting.
	 * @param target where the other member has accepted a connection
	 * @param request its request to call back
	 * @param peer the other member
	 */
	ReverseConnection(PeerSocket.Target target, byte[] request, PeerLink.Settings peer) {
		Metadata headers = new Metadata();
		headers.merge(target.headers());
		headers.put(PeerMethods.NUMBER, Long.toHexString(PeerMessage.id(request)));
		this.memberId = peer.memberId();
		this.snapshot = PeerMessage.kind(request) == MessageKind.CALL_BACK_WITH_SNAPSHOT;
		this.current = peer.receiver();
		this.blocking = peer.blocking();
		this.metrics = peer.metrics();
		this.socket = new PeerSocket(
				new PeerSocket.Target(target.url(), headers, target.credentials(), target.connectNanos()),
				PeerMethods.CALL_BACK, this.blocking, this);
	}

	void start() {
		this.blocking.execute(this.socket::run);
	}

	@Override
	public void accepted(Metadata headers) {
		if (this.snapshot) {
			PeerReceiver receiver = running();
			this.blocking.execute(() -> receiver.snapshots().accept(this));
		}
	}

	@Override
	public void received(byte[] message) {
		this.metrics.receivedBytes().add(message.length);
		running().handle(this.memberId, message, this);
	}

	/** Returns the handlers, or throws an exception, which closes the connection. */
	private PeerReceiver running() {
		PeerReceiver receiver = this.current.get();
		if (receiver == null) {
			throw new IllegalStateException("this member is not running");
		}
		return receiver;
	}

	@Override
	public AtomicLong proposalTerm() {
		return this.proposalTerm;
	}

	@Override
	public void send(MessageKind kind, long id, MessageLite content) {
		byte[] message = PeerMessage.encode(kind, id, content);
		this.metrics.sentBytes().add(message.length);
		this.socket.send(message, false);
	}

	@Override
	public long receiver() {
		return this.memberId;
	}

	@Override
	public boolean send(byte[] part) throws InterruptedException, IOException {
		boolean open = this.socket.awaitWritten(STALLED_NANOS);
		this.socket.send(part, false);
		return open;
	}

	@Override
	public void end(@Nullable Throwable failure) {
		if (failure == null) {
			this.socket.endRequests();
		}
		else {
			close();
		}
	}

	@Override
	public void ended(Status status) {
		this.ended = true;
	}

	/**
	 * Closes the connection if the other member is gone. Returns whether it has ended.
	 */
	boolean expire(long nowNanos, long limitNanos) {
		// A ping would wait behind the parts of a snapshot.
		if (!this.snapshot && this.socket.isSilent(nowNanos, limitNanos)) {
			close();
		}
		return this.ended;
	}

	void close() {
		this.socket.close();
	}

}
