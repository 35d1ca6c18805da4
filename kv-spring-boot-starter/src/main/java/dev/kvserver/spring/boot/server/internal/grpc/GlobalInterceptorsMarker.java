package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.function.Supplier;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;

/**
 * The first of Spring gRPC's global interceptors. It marks the calls of etcd's services,
 * so that their chain does not apply the global interceptors a second time. A service
 * cannot know that in advance, since any server may collect the same bean. A call without
 * the mark gets the whole chain.
 * <p>
 * The global interceptors may check passwords, so the limit for guesses begins here, too.
 */
public final class GlobalInterceptorsMarker implements ServerInterceptor, Ordered, AopInfrastructureBean {

	/** Has the chain as its value, since another context has other interceptors. */
	private static final Attributes.Key<InterceptorChain> MARK = Attributes.Key.create("kv-global-interceptors");

	private final Supplier<InterceptorChain> chain;

	/** The checks of TLS recognize a connection by the identity of its attributes. */
	private final Cache<Attributes, Attributes> markedConnections = CacheBuilder.newBuilder().weakKeys().build();

	public GlobalInterceptorsMarker(Supplier<InterceptorChain> chain) {
		this.chain = SingletonSupplier.of(chain);
	}

	/** Whether a call has passed the global interceptors of a chain. */
	static boolean isMarked(ServerCall<?, ?> call, InterceptorChain chain) {
		return chain.equals(call.getAttributes().get(MARK));
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!EtcdServices.NAMES.contains(call.getMethodDescriptor().getServiceName())) {
			return next.startCall(call, headers);
		}
		Attributes attributes = this.markedConnections.asMap()
			.computeIfAbsent(call.getAttributes(),
					(connection) -> connection.toBuilder().set(MARK, this.chain.get()).build());
		ServerCall<Q, A> marked = new SimpleForwardingServerCall<>(call) {

			@Override
			public Attributes getAttributes() {
				return attributes;
			}

		};
		KvLoginLimit logins = this.chain.get().logins();
		return (logins != null) ? logins.before().interceptCall(marked, headers, next)
				: next.startCall(marked, headers);
	}

}
