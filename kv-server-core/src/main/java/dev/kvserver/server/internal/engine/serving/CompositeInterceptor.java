package dev.kvserver.server.internal.engine.serving;

import java.util.List;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/**
 * Several interceptors as one, so that a chain can be chosen for each call.
 */
public final class CompositeInterceptor implements ServerInterceptor {

	/** In the order in which a call passes them. */
	private final List<ServerInterceptor> interceptors;

	public CompositeInterceptor(List<ServerInterceptor> interceptors) {
		this.interceptors = interceptors;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return from(0, next).startCall(call, headers);
	}

	private <Q, A> ServerCallHandler<Q, A> from(int index, ServerCallHandler<Q, A> last) {
		return (index == this.interceptors.size()) ? last
				: (call, headers) -> this.interceptors.get(index).interceptCall(call, headers, from(index + 1, last));
	}

}
