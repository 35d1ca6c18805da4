package dev.kvserver.server.internal.service.interceptor;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A stream that an interceptor may close while the service is sending on another thread.
 * Everything after the first status is dropped, since gRPC would otherwise throw an
 * exception on the service's thread. Thread-safe.
 *
 * @param <Q> the request
 * @param <A> the response
 */
public final class SharedStream<Q, A> extends SimpleForwardingServerCall<Q, A> {

	/** Guarded by this. */
	private boolean closed;

	public SharedStream(ServerCall<Q, A> call) {
		super(call);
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
	public synchronized void close(Status status, Metadata trailers) {
		if (!this.closed) {
			super.close(status, trailers);
			this.closed = true;
		}
	}

}
