package dev.kvserver.raft.internal.peer;

import java.util.concurrent.CompletableFuture;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A call that another member has opened at this member's request. It carries this
 * member's requests, and ends with the connection on which the call back was requested.
 */
final class ReverseCall extends ServerCall.Listener<byte[]> implements PeerCall {

	private static final int MESSAGES_AT_ONCE = 4;

	private final ServerCall<byte[], byte[]> call;

	private final PeerInbox caller;

	private final PeerRoute route;

	private final PeerCall.Listener listener;

	/** The last notification, after which the next one runs; guarded by this. */
	private CompletableFuture<?> notified = CompletableFuture.completedFuture(true);

	/** Guarded by this. */
	private boolean closed;

	ReverseCall(ServerCall<byte[], byte[]> call, PeerInbox caller, PeerRoute route, PeerCall.Listener listener) {
		this.call = call;
		this.caller = caller;
		this.route = route;
		this.listener = listener;
	}

	/** Accepts the call, which has these headers. */
	synchronized void open(Metadata headers) {
		if (!this.closed) {
			this.call.sendHeaders(new Metadata());
			later(() -> this.listener.accepted(headers));
			this.call.request(MESSAGES_AT_ONCE);
		}
	}

	/**
	 * Queues a notification on another thread, since the listener may block and the event
	 * loop must not.
	 */
	private synchronized void later(Runnable notification) {
		this.notified = this.notified.whenCompleteAsync((done, earlier) -> {
			try {
				notification.run();
			}
			catch (Throwable ex) {
				// Includes OutOfMemoryError, since the call must always be ended.
				end(Status.INTERNAL.withCause(ex), true);
			}
		}, this.route.blocking());
	}

	@Override
	public synchronized void onMessage(byte[] message) {
		if (!this.closed) {
			later(() -> {
				this.listener.received(message);
				this.call.request(1);
			});
		}
	}

	@Override
	public synchronized void send(byte[] message, boolean direct) {
		if (!this.closed) {
			this.call.sendMessage(message);
		}
	}

	@Override
	public boolean isSilent(long nowNanos, long limitNanos) {
		InboundConnections inbound = this.route.inbound();
		return !inbound.isNewestOfSingleProcess(this.caller, nowNanos)
				|| !inbound.hasProbed(this.caller, nowNanos - 2 * limitNanos);
	}

	@Override
	public void onHalfClose() {
		end(Status.OK, true);
	}

	@Override
	public void onCancel() {
		end(Status.UNAVAILABLE.withDescription("the member has closed the connection"), false);
	}

	@Override
	public void close() {
		end(Status.CANCELLED, true);
	}

	private synchronized void end(Status status, boolean open) {
		if (!this.closed) {
			this.closed = true;
			if (open) {
				this.call.close(status, new Metadata());
			}
			later(() -> this.listener.ended(status));
		}
	}

}
