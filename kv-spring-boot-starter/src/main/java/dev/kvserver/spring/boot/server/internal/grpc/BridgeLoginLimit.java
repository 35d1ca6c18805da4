package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.core.Ordered;

/**
 * Limits guesses of passwords at etcd's services on the application's gRPC server. That
 * server applies its global interceptors before the {@link InterceptorChain}, so this is
 * the first of them. It does nothing without a rate limit, and for other services.
 */
public final class BridgeLoginLimit implements ServerInterceptor, Ordered {

	private final @Nullable ServerInterceptor before;

	/**
	 * Creates the interceptor.
	 * @param chain has the limit
	 */
	public BridgeLoginLimit(InterceptorChain chain) {
		KvLoginLimit logins = chain.logins();
		this.before = (logins != null) ? logins.before() : null;
	}

	/**
	 * Returns the interceptors that follow the global ones.
	 * @param chain the chain
	 * @return the interceptors in their order
	 */
	public static List<ServerInterceptor> following(InterceptorChain chain) {
		List<ServerInterceptor> interceptors = new ArrayList<>(chain.withoutGlobalOnes());
		KvLoginLimit logins = chain.logins();
		if (logins != null) {
			interceptors.add(0, logins.after());
		}
		return interceptors;
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return (this.before != null && EtcdServices.NAMES.contains(call.getMethodDescriptor().getServiceName()))
				? this.before.interceptCall(call, headers, next) : next.startCall(call, headers);
	}

}
