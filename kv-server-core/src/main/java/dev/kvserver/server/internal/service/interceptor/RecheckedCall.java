package dev.kvserver.server.internal.service.interceptor;

import java.util.Set;

import dev.kvserver.api.internal.Text;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import dev.kvserver.server.internal.service.rpc.SharedStream;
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
final class RecheckedCall<Q, A> extends SharedStream<Q, A> {

	private final StreamAccess access;

	private final String principal;

	private final Set<RecheckedCall<?, ?>> open;

	RecheckedCall(ServerCall<Q, A> call, StreamAccess access, String principal, Set<RecheckedCall<?, ?>> open) {
		super(call);
		this.access = access;
		this.principal = principal;
		this.open = open;
	}

	/** Passes the call on to its service, and adds it to the open streams. */
	ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, A> next) {
		ServerCall.Listener<Q> service = next.startCall(this, headers);
		this.open.add(this);
		if (isClosed()) {
			this.open.remove(this);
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

	@Override
	public boolean isReady() {
		return !isClosed() && super.isReady();
	}

	@Override
	public void close(Status status, Metadata trailers) {
		try {
			super.close(status, trailers);
		}
		finally {
			this.open.remove(this);
		}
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
