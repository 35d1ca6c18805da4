package dev.kvserver.raft.internal.peer;

import com.google.protobuf.Empty;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Opens a call for requests of this member. It connects to the other member. If that
 * fails or is slow, it also asks the other member to call back, and sends that request
 * over an existing inbound connection. The call that opens first is used, so it is enough
 * that one of two members can connect to the other. Thread-safe; no method blocks.
 */
final class CallAttempt {

	private final PeerRoute route;

	private final MessageKind request;

	private final PeerCall.Listener listener;

	private final @Nullable PeerSocket socket;

	/** When the attempt started or last requested a call back; guarded by this. */
	private long sinceNanos = System.nanoTime();

	/** Why this member could not connect; guarded by this. */
	private @Nullable Status failure;

	/** Where the other member was asked to call back; guarded by this. */
	private @Nullable PeerInbox asked;

	/** The number of that request; guarded by this. */
	private long number;

	/** Whether the attempt has succeeded or failed; guarded by this. */
	private boolean decided;

	private volatile @Nullable PeerCall call;

	/**
	 * Creates the attempt without connecting.
	 * @param route how the other member is reached
	 * @param method {@link PeerMethods#MESSAGES} or {@link PeerMethods#SNAPSHOT}
	 * @param listener receives the events of the opened call, or the attempt's failure
	 */
	CallAttempt(PeerRoute route, MethodDescriptor<byte[], byte[]> method, PeerCall.Listener listener) {
		PeerSocket.Target target = route.target();
		this.route = route;
		this.request = (method == PeerMethods.SNAPSHOT) ? MessageKind.CALL_BACK_WITH_SNAPSHOT : MessageKind.CALL_BACK;
		this.listener = listener;
		this.socket = (target != null) ? new PeerSocket(target, method, route.blocking(), new Direct()) : null;
	}

	void start() {
		this.route.blocking().execute(() -> {
			if (this.socket == null) {
				failed(Status.UNAVAILABLE.withDescription(PeerRoute.NO_ADDRESS));
				return;
			}
			if (this.route.inbound().isPreferred()) {
				advance(System.nanoTime());
			}
			this.socket.run();
		});
	}

	/** Sends a message as {@link PeerCall#send}, after the call was accepted. */
	void send(byte[] message, boolean direct) {
		requireNonNull(this.call).send(message, direct);
	}

	/**
	 * Continues the attempt, and later watches its call. Called repeatedly by one thread.
	 * @return whether the call is open, and the other member seems to be gone
	 */
	boolean isSilent(long nowNanos) {
		PeerCall open = this.call;
		if (open == null) {
			advance(nowNanos);
			return false;
		}
		return open.isSilent(nowNanos, this.route.timeout().nanos());
	}

	private void advance(long nowNanos) {
		Status end = next(nowNanos);
		if (end != null) {
			giveUp(end);
		}
	}

	/**
	 * Requests a call back when one is due. Returns the status if the attempt has failed,
	 * otherwise {@code null}.
	 */
	private synchronized @Nullable Status next(long nowNanos) {
		if (this.decided) {
			return null;
		}
		InboundConnections inbound = this.route.inbound();
		PeerInbox caller = inbound.current(nowNanos);
		long limit = this.route.timeout().nanos();
		long waited = nowNanos - this.sinceNanos;
		if (this.failure != null && (caller == null || isRemoval(this.failure))) {
			return this.failure;
		}
		if (caller != null && caller != this.asked
				&& (this.failure != null || inbound.isPreferred() || waited > limit / 2)) {
			inbound.remove(this.number);
			this.number = inbound.expect(this);
			this.asked = caller;
			this.sinceNanos = nowNanos;
			caller.send(this.request, this.number, Empty.getDefaultInstance());
			return null;
		}
		boolean handshake = this.failure == null && this.route.isSecure();
		if (waited <= (handshake ? this.route.timeout().handshakeNanos() : limit)) {
			return null;
		}
		this.route.timeout().needed(limit, nowNanos);
		if (caller != null && this.failure != null) {
			inbound.ignored(caller, nowNanos);
		}
		return (this.failure != null) ? this.failure : Status.UNAVAILABLE.withDescription(PeerRoute.NO_RESPONSE);
	}

	private static boolean isRemoval(Status status) {
		return status.getCause() instanceof PeerRefusal refusal && refusal.kind() == PeerRefusal.Kind.REMOVED;
	}

	private void failed(Status status) {
		synchronized (this) {
			if (this.decided) {
				return;
			}
			this.failure = status;
		}
		this.route.failures().accept(status);
		advance(System.nanoTime());
	}

	/**
	 * Called when the other member calls back.
	 * @return the listener for its call; {@code null} if the call is no longer needed
	 */
	ServerCall.@Nullable Listener<byte[]> calledBack(ServerCall<byte[], byte[]> incoming, Metadata headers) {
		ReverseCall returned;
		synchronized (this) {
			PeerInbox caller = this.asked;
			if (caller == null || !caller.process().equals(headers.get(PeerMethods.PROCESS))) {
				return null;
			}
			returned = new ReverseCall(incoming, caller, this.route, this.listener);
			if (!decide(returned)) {
				return null;
			}
			returned.open(headers);
		}
		if (this.socket != null) {
			this.socket.close();
		}
		return returned;
	}

	/** Returns whether this was the first decision. */
	private synchronized boolean decide(@Nullable PeerCall open) {
		if (this.decided) {
			return false;
		}
		this.decided = true;
		this.call = open;
		this.route.inbound().remove(this.number);
		if (open != null) {
			long now = System.nanoTime();
			this.route.timeout().opened(now - this.sinceNanos, now);
			this.route.inbound().reached(open != this.socket);
		}
		return true;
	}

	private void giveUp(Status status) {
		if (decide(null)) {
			if (this.socket != null) {
				this.socket.close();
			}
			this.listener.ended(status);
		}
	}

	/** Ends the attempt, or its call. */
	void close() {
		giveUp(Status.CANCELLED);
		PeerCall open = this.call;
		if (open != null) {
			open.close();
		}
	}

	/** Listens to the connection that this member opens. */
	private final class Direct implements PeerCall.Listener {

		private boolean used;

		@Override
		public void accepted(Metadata headers) {
			this.used = decide(CallAttempt.this.socket);
			if (this.used) {
				CallAttempt.this.listener.accepted(headers);
			}
		}

		@Override
		public void received(byte[] message) {
			if (this.used) {
				CallAttempt.this.listener.received(message);
			}
		}

		@Override
		public void ended(Status status) {
			if (this.used) {
				CallAttempt.this.listener.ended(status);
			}
			else {
				failed(status);
			}
		}

	}

}
