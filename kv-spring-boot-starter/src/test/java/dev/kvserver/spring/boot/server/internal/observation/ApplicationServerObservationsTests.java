package dev.kvserver.spring.boot.server.internal.observation;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import brave.Span;
import brave.handler.MutableSpan;
import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.observation.KvServerObservationContext;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.micrometer.core.instrument.binder.grpc.GrpcServerObservationContext;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.tuple;

/** Which calls Spring Boot's gRPC server observes. */
@Timeout(120)
class ApplicationServerObservationsTests {

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void withoutTracingEtcdsCallsAreCountedButOnlyObservedOnRequest(boolean requested) {
		exposed(requested ? Traces.UNTRACED.withPropertyValues("kv.server.interceptors.observation=true")
				: Traces.UNTRACED)
			.withBean(ObservedMethods.class)
			.withBean(BindableService.class, () -> new HealthStatusManager().getHealthService())
			.run((context) -> {
				ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port(context))
					.usePlaintext()
					.build();
				try (GrpcClient client = new GrpcClient(channel)) {
					client.get("a");
					HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
				}
				assertThat(context.getBean(ObservedMethods.class).names)
					.isEqualTo(requested ? List.of("kv.server.calls", "grpc.server") : List.of("grpc.server"));
				assertThat(requireNonNull(
						ServerInternals.of(context.getBean(KvServer.class)).metric("grpc_server_started_total"))
					.samples()).anyMatch((sample) -> sample.labels().contains("Range") && sample.value() == 1);
			});
	}

	@Test
	void callThatAGlobalInterceptorRejectsIsObservedOnce() {
		exposed(Traces.UNTRACED.withPropertyValues("kv.server.interceptors.observation=true"))
			.withBean(ObservedMethods.class)
			.withBean(Rejecting.class)
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(port(context))) {
					assertThatRuntimeException().isThrownBy(() -> client.get("a"))
						.withMessageContaining("PERMISSION_DENIED");
				}
				assertThat(context.getBean(ObservedMethods.class).names).containsExactly("kv.server.calls");
			});
	}

	@Test
	void handlerThatThrowsDoesNotFailTheCall() {
		exposed(Traces.UNTRACED.withPropertyValues("kv.server.interceptors.observation=true"))
			.withBean(FailingHandler.class)
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(port(context))) {
					client.put("a", "1");
					assertThat(client.get("a")).isEqualTo("1");
				}
			});
	}

	@Test
	void traceOfAClientContinues() {
		Traces traces = new Traces();
		exposed(traces.embedded()).run((server) -> traces.embedded()
			.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=127.0.0.1:" + port(server))
			.run((client) -> {
				MutableSpan work = traces.trace(client, "work", () -> client.getBean(KvClient.class).put("a", "1"));
				assertThat(traces.named("etcdserverpb.KV/Put", 2)).extracting(MutableSpan::kind, MutableSpan::traceId)
					.contains(tuple(Span.Kind.SERVER, work.traceId()));
			}));
	}

	private static ApplicationContextRunner exposed(ApplicationContextRunner application) {
		return application
			.withConfiguration(
					AutoConfigurations.of(KvApplicationGrpcServerAutoConfiguration.class, SslAutoConfiguration.class,
							GrpcServerAutoConfiguration.class, GrpcServerObservationAutoConfiguration.class))
			.withPropertyValues("kv.server.grpc.expose-on-application-server=true",
					"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0");
	}

	private static int port(ApplicationContext context) {
		return context.getBean(GrpcServerLifecycle.class).getPort();
	}

	/** Records the names of the observations of calls. */
	static class ObservedMethods implements ObservationHandler<Observation.Context> {

		private final List<@Nullable String> names = new CopyOnWriteArrayList<>();

		@Override
		public boolean supportsContext(Observation.Context context) {
			return context instanceof GrpcServerObservationContext || context instanceof KvServerObservationContext;
		}

		@Override
		public void onStart(Observation.Context context) {
			this.names.add(context.getName());
		}

	}

	static final class FailingHandler extends ObservedMethods {

		@Override
		public void onStop(Observation.Context context) {
			throw new IllegalStateException("thrown by the test");
		}

	}

	@GlobalServerInterceptor
	static final class Rejecting implements ServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			call.close(Status.PERMISSION_DENIED, new Metadata());
			return new ServerCall.Listener<>() {
			};
		}

	}

}
