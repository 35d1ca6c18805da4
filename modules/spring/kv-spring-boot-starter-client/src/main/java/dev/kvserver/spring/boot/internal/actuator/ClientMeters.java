package dev.kvserver.spring.boot.internal.actuator;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.spring.boot.connection.KvChannelCustomizer;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.grpc.MetricCollectingClientInterceptor;

/**
 * Meters for calls to external servers. Only calls that begin after a registry is bound
 * are recorded.
 */
public final class ClientMeters implements MeterBinder, KvChannelCustomizer {

	private final List<ClientInterceptor> bound = new CopyOnWriteArrayList<>();

	@Override
	public void bindTo(MeterRegistry registry) {
		this.bound.add(new MetricCollectingClientInterceptor(registry));
	}

	@Override
	public void customize(GrpcKvStoreBuilder channel) {
		channel.customizer((builder) -> builder.intercept(new Interceptor(this.bound)));
	}

	/** A separate class, so that other libraries do not detect an interceptor bean. */
	private static final class Interceptor implements ClientInterceptor {

		private final List<ClientInterceptor> bound;

		Interceptor(List<ClientInterceptor> bound) {
			this.bound = bound;
		}

		@Override
		public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
			return ClientInterceptors.intercept(next, this.bound).newCall(method, options);
		}

	}

}
