package dev.kvserver.spring.boot.server.internal.observation;

import java.util.Collections;
import java.util.Set;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import dev.kvserver.spring.boot.server.observation.DefaultKvServerObservationConvention;
import dev.kvserver.spring.boot.server.observation.KvServerObservationContext;
import dev.kvserver.spring.boot.server.observation.KvServerObservationConvention;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Creates an observation for each call. A write gets a second observation, which measures
 * how long the write waits for its log entry to become durable. Does nothing if there is
 * no observation handler. As in WebFlux, the handlers run on the server's own threads,
 * and must not block.
 */
public final class KvObservationInterceptor
		implements NonBlockingInterceptor, SmartInitializingSingleton, AopInfrastructureBean {

	private static final KvServerObservationConvention DEFAULT = new DefaultKvServerObservationConvention();

	/** Methods that only respond once their log entry is durable. */
	static final Set<String> LOGGED = Set.of(KVGrpc.getPutMethod().getFullMethodName(),
			KVGrpc.getDeleteRangeMethod().getFullMethodName(), KVGrpc.getTxnMethod().getFullMethodName(),
			KVGrpc.getCompactMethod().getFullMethodName(), LeaseGrpc.getLeaseGrantMethod().getFullMethodName(),
			LeaseGrpc.getLeaseRevokeMethod().getFullMethodName());

	/** Methods that clients call periodically. They do not start traces. */
	private static final Set<String> BACKGROUND = Set.of("grpc.health.v1.Health/Check", "grpc.health.v1.Health/List",
			"grpc.health.v1.Health/Watch", LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName());

	private static final Set<String> PARENT_HEADERS = Set.of("traceparent", "b3", "x-b3-traceid");

	private final ObjectProvider<ObservationRegistry> registries;

	private final ObjectProvider<KvServerObservationConvention> conventions;

	private volatile ObservationRegistry registry = ObservationRegistry.NOOP;

	private volatile @Nullable KvServerObservationConvention convention;

	public KvObservationInterceptor(ObjectProvider<ObservationRegistry> registries,
			ObjectProvider<KvServerObservationConvention> conventions) {
		this.registries = registries;
		this.conventions = conventions;
	}

	/**
	 * Looks up the registry only after all singletons exist. The registry needs the
	 * application's meter filters. A filter may in turn depend on a bean that uses this
	 * interceptor, such as jetcd's client.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		this.convention = this.conventions.getIfAvailable();
		this.registry = this.registries.getObject();
	}

	@Override
	@SuppressWarnings("try")
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (this.registry.isNoop() || isBackground(call, headers)) {
			return next.startCall(call, headers);
		}
		KvServerObservationContext context = new KvServerObservationContext(call, headers);
		Observation observation = Observation.start(this.convention, DEFAULT, () -> context, this.registry);
		boolean logged = LOGGED.contains(call.getMethodDescriptor().getFullMethodName());
		ObservedCall<Q, A> observed = new ObservedCall<>(call, observation, context,
				logged ? this.registry : ObservationRegistry.NOOP);
		try (Observation.Scope scope = observation.openScope()) {
			return observed.listening(next.startCall(observed, headers));
		}
		catch (RuntimeException ex) {
			observed.stop(Status.UNKNOWN.withCause(ex));
			throw ex;
		}
	}

	private static boolean isBackground(ServerCall<?, ?> call, Metadata headers) {
		return BACKGROUND.contains(call.getMethodDescriptor().getFullMethodName())
				&& Collections.disjoint(headers.keys(), PARENT_HEADERS);
	}

}
