package dev.kvserver.server.internal.shared.extension;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;

/**
 * Marks a chain of interceptors that may run on the thread on which a gRPC server of the
 * application delivers a call. That saves unary calls a second change of threads. The
 * interceptors may still block when they get a response, so they never get one on a
 * thread of our server.
 */
public enum CallerThreadMarker implements KvBuiltInInterceptor {

	/** The marker, which may have any position in the chain. */
	INSTANCE;

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(call, headers);
	}

}
