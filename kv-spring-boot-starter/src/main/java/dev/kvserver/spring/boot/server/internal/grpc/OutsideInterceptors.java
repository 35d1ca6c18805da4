package dev.kvserver.spring.boot.server.internal.grpc;

import dev.kvserver.server.internal.shared.extension.CallStep;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;

/**
 * Stands for the interceptors that Spring's server runs in front of a chain. The chain
 * cannot tell whether they have wrapped a call, so it has to assume that any response
 * reaches code that blocks.
 */
final class OutsideInterceptors implements KvBuiltInInterceptor {

	@Override
	public boolean mayBlockIn(CallStep step, MethodDescriptor<?, ?> method) {
		return true;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(call, headers);
	}

}
