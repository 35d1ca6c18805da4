package dev.kvserver.spring.boot.server.internal.grpc;

import dev.kvserver.server.internal.shared.extension.CallStep;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/**
 * Marks Spring Security's interceptor as built-in. That interceptor checks the caller
 * when a call starts, and afterwards only sets the security context. Watchers can
 * therefore keep sharing one encoded response, and the rest of a call needs no pool.
 */
final class SpringSecurityInterceptor implements KvBuiltInInterceptor {

	private final ServerInterceptor delegate;

	private SpringSecurityInterceptor(ServerInterceptor delegate) {
		this.delegate = delegate;
	}

	/** Returns any other bean unchanged, including a subclass and a proxy. */
	static ServerInterceptor mark(ServerInterceptor bean) {
		return bean.getClass().equals(GrpcLibraries.securityInterceptor()) ? new SpringSecurityInterceptor(bean) : bean;
	}

	@Override
	public boolean mayBlockIn(CallStep step, MethodDescriptor<?, ?> method) {
		return step == CallStep.START;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return this.delegate.interceptCall(call, headers, next);
	}

}
