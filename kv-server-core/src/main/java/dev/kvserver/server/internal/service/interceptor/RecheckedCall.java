package dev.kvserver.server.internal.service.interceptor;

import java.util.Set;

import dev.kvserver.api.internal.Text;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;

/**
 * A stream that {@link StreamRechecks} can close while its service is sending. It is in
 * the set of open streams exactly as long as it is open.
 * <p>
 * The service only learns of the end when the client has read the status, which a client
 * can put off. So from the moment of closing, no message passes in either direction.
 *
 * @param <Q> the request
 * @param <A> the response
 */
final class RecheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

	private final StreamAccess access;

	private final String principal;

	private final Set<RecheckedCall<?, ?>> open;

	/** Changed under the lock, so that no message is sent during or after the close. */
	private volatile boolean closed;

	RecheckedCall(ServerCall<Q, A> call, StreamAccess access, String principal, Set<RecheckedCall<?, ?>> open) {
		super(call);
		this.access = access;
		this.principal = principal;
		this.open = open;
	}

	/** Passes the call on to its service, and adds it to the open streams. */
	ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, A> next) {
		ServerCall.Listener<Q> service = next.startCall(this, headers);
		synchronized (this) {
			if (!this.closed) {
				this.open.add(this);
			}
		}
		return new Events(service);
	}

	StreamAccess access() {
		return this.access;
	}

	/** Names the method and the caller, for the log. */
	String describe() {
		return getMethodDescriptor().getFullMethodName() + " from "
				+ getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
				+ (this.principal.isEmpty() ? "" : " with the principal " + Text.quote(this.principal));
	}

	boolean isClosed() {
		return this.closed;
	}

	@Override
	public boolean isReady() {
		return !this.closed && super.isReady();
	}

	@Override
	public synchronized void sendHeaders(Metadata headers) {
		if (!this.closed) {
			super.sendHeaders(headers);
		}
	}

	@Override
	public synchronized void sendMessage(A message) {
		if (!this.closed) {
			super.sendMessage(message);
		}
	}

	@Override
	public void close(Status status, Metadata trailers) {
		synchronized (this) {
			if (this.closed) {
				return;
			}
			this.closed = true;
			this.open.remove(this);
		}
		// The transport may call the service at once, which takes the service's locks.
		super.close(status, trailers);
	}

	private final class Events extends SimpleForwardingServerCallListener<Q> {

		Events(ServerCall.Listener<Q> service) {
			super(service);
		}

		@Override
		public void onMessage(Q message) {
			if (!isClosed()) {
				super.onMessage(message);
			}
		}

		@Override
		public void onCancel() {
			RecheckedCall.this.open.remove(RecheckedCall.this);
			super.onCancel();
		}

		@Override
		public void onComplete() {
			RecheckedCall.this.open.remove(RecheckedCall.this);
			super.onComplete();
		}

	}

}
