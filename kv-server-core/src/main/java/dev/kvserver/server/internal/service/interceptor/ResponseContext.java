package dev.kvserver.server.internal.service.interceptor;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * Passes responses to the application's interceptors in the gRPC context that those
 * interceptors have built for the call. A service that responds on the thread of the
 * request does the same, but etcd's services also respond later, from other threads.
 *
 * @param <Q> the request
 * @param <A> the response
 */
public final class ResponseContext<Q, A> extends SimpleForwardingServerCall<Q, A> {

	private final Context context = Context.current();

	/** Must be called in the context that the last interceptor has passed on. */
	public ResponseContext(ServerCall<Q, A> call) {
		super(call);
	}

	@Override
	public void request(int count) {
		this.context.run(() -> super.request(count));
	}

	@Override
	public void sendHeaders(Metadata headers) {
		this.context.run(() -> super.sendHeaders(headers));
	}

	@Override
	public void sendMessage(A message) {
		this.context.run(() -> super.sendMessage(message));
	}

	@Override
	public void close(Status status, Metadata trailers) {
		this.context.run(() -> super.close(status, trailers));
	}

}
