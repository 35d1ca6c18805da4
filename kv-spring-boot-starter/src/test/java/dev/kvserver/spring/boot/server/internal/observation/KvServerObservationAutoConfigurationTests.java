package dev.kvserver.spring.boot.server.internal.observation;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerObservationAutoConfiguration;
import dev.kvserver.spring.boot.server.observation.KvServerObservationContext;
import dev.kvserver.spring.boot.server.observation.KvServerObservationConvention;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.core.instrument.binder.grpc.ObservationGrpcServerInterceptor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.tck.TestObservationRegistry;
import io.micrometer.observation.tck.TestObservationRegistryAssert;
import io.micrometer.tracing.Tracer;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class KvServerObservationAutoConfigurationTests {

	private final TestObservationRegistry registry = TestObservationRegistry.create();

	private final List<Observation.Context> started = new CopyOnWriteArrayList<>();

	private final BlockingQueue<Observation.Context> stopped = new LinkedBlockingQueue<>();

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvServerObservationAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	@Test
	void callIsObservedWithItsServiceMethodAndStatus() {
		observed().run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				client.get("a");
			}
			TestObservationRegistryAssert.assertThat(this.registry)
				.hasNumberOfObservationsEqualTo(1)
				.hasObservationWithNameEqualTo("kv.server.calls")
				.that()
				.hasContextualNameEqualTo("etcdserverpb.KV/Range")
				.hasLowCardinalityKeyValue("rpc.system", "grpc")
				.hasLowCardinalityKeyValue("rpc.service", "etcdserverpb.KV")
				.hasLowCardinalityKeyValue("rpc.method", "Range")
				.hasLowCardinalityKeyValue("rpc.grpc.status_code", "OK")
				.hasBeenStopped()
				.doesNotHaveError();
		});
	}

	@Test
	void writeIsObservedWaitingForTheLogWithinItsCall() {
		observed().run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				for (int i = 0; i < 50; i++) {
					client.put("a", "1");
				}
			}
			List<Observation.Context> waits = contexts("kv.server.log.wait");
			assertThat(waits).hasSize(50);
			assertThat(waits).allSatisfy((wait) -> assertThat(wait.getParentObservation()).isNotNull());
			assertThat(contexts("kv.server.calls")).hasSize(50);
			TestObservationRegistryAssert.assertThat(this.registry).hasNumberOfObservationsEqualTo(50 + waits.size());
		});
	}

	@Test
	void failedCallHasItsStatus() {
		observed().run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> client.put("", "1"));
			}
			TestObservationRegistryAssert.assertThat(this.registry)
				.hasObservationWithNameEqualTo("kv.server.calls")
				.that()
				.hasLowCardinalityKeyValue("rpc.grpc.status_code", "INVALID_ARGUMENT")
				.hasBeenStopped();
			assertThat(contexts("kv.server.log.wait")).isEmpty();
		});
	}

	@Test
	void handlerThatThrowsEndsTheObservation() {
		observed().withBean(FailingInterceptor.class).run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> client.get("a"));
			}
			assertThat(this.stopped.poll(30, TimeUnit.SECONDS)).isNotNull();
			TestObservationRegistryAssert.assertThat(this.registry)
				.hasNumberOfObservationsEqualTo(1)
				.hasObservationWithNameEqualTo("kv.server.calls")
				.that()
				.hasLowCardinalityKeyValue("rpc.grpc.status_code", "UNKNOWN")
				.assertThatError()
				.hasMessage("on purpose");
		});
	}

	@Test
	void handlerThatClosesAndThrowsIsRecordedOnce() {
		observed().run((context) -> {
			KvObservationInterceptor interceptor = context.getBean(KvObservationInterceptor.class);
			assertThatIllegalStateException()
				.isThrownBy(() -> interceptor.interceptCall(new ClosableCall(), new Metadata(), (call, headers) -> {
					call.close(Status.ABORTED, new Metadata());
					throw new IllegalStateException("on purpose");
				}));
			assertThat(this.stopped).hasSize(1);
			TestObservationRegistryAssert.assertThat(this.registry)
				.hasObservationWithNameEqualTo("kv.server.calls")
				.that()
				.hasLowCardinalityKeyValue("rpc.grpc.status_code", "ABORTED");
		});
	}

	@Test
	void callThatCompletesWithoutBeingClosedEndsTheObservation() {
		observed().run((context) -> {
			context.getBean(KvObservationInterceptor.class)
				.interceptCall(new ClosableCall(), new Metadata(), (call, headers) -> new ServerCall.Listener<>() {
				})
				.onComplete();
			assertThat(this.stopped).hasSize(1);
			TestObservationRegistryAssert.assertThat(this.registry)
				.hasObservationWithNameEqualTo("kv.server.calls")
				.that()
				.hasLowCardinalityKeyValue("rpc.grpc.status_code", "UNKNOWN");
		});
	}

	@Test
	void openWatchIsObservedUntilItEnds() {
		observed().run((context) -> {
			KvServer server = context.getBean(KvServer.class);
			try (GrpcClient client = new GrpcClient(server.port())) {
				client.watch("a");
				assertThat(contexts("kv.server.calls")).hasSize(1);
				server.drain();
			}
			TestObservationRegistryAssert.assertThat(this.registry)
				.hasObservationWithNameEqualTo("kv.server.calls")
				.that()
				.hasLowCardinalityKeyValue("rpc.method", "Watch")
				.hasBeenStopped();
		});
	}

	@Test
	void conventionOfTheUserNamesThem() {
		observed().withUserConfiguration(OwnConvention.class).run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
				client.get("a");
			}
			TestObservationRegistryAssert.assertThat(this.registry)
				.hasObservationWithNameEqualTo("mine")
				.that()
				.hasLowCardinalityKeyValue("only", "this");
		});
	}

	@Test
	void registryThatDoesNothingCostsNothing() {
		this.contextRunner.withPropertyValues("kv.server.interceptors.observation=true")
			.withBean(ObservationRegistry.class, () -> ObservationRegistry.NOOP)
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
					assertThat(client.get("a")).isNull();
				}
			});
	}

	@Test
	void nothingIsObservedWhenDisabledOrWithoutRegistryOrServer() {
		this.contextRunner.run((context) -> assertThat(context).doesNotHaveBean(KvObservationInterceptor.class));
		observed().withPropertyValues("kv.server.interceptors.observation=false")
			.run((context) -> assertThat(context).doesNotHaveBean(KvObservationInterceptor.class));
		observed().withPropertyValues("kv.server.mode=external")
			.run((context) -> assertThat(context).doesNotHaveBean(KvObservationInterceptor.class));
	}

	@Test
	void beanWithTheNameOfTheInterceptorReplacesIt() {
		observed()
			.withBean("kvObservationInterceptor", ServerInterceptor.class,
					() -> new ObservationGrpcServerInterceptor(ObservationRegistry.NOOP))
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class)
				.doesNotHaveBean(KvObservationInterceptor.class));
	}

	@Test
	void micrometerIsNotNeeded() {
		this.contextRunner.withClassLoader(new FilteredClassLoader("io.micrometer"))
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class)
				.doesNotHaveBean("kvObservationInterceptor"));
	}

	@Test
	void callsAreOnlyObservedByDefaultWithTracing() {
		ApplicationContextRunner withRegistry = this.contextRunner.withBean(ObservationRegistry.class,
				() -> this.registry);
		withRegistry.run((context) -> assertThat(context).doesNotHaveBean(KvObservationInterceptor.class));
		ApplicationContextRunner tracing = withRegistry.withBean(Tracer.class, () -> Tracer.NOOP);
		tracing.run((context) -> assertThat(context).hasSingleBean(KvObservationInterceptor.class));
		tracing.withPropertyValues("kv.server.interceptors.observation=false")
			.run((context) -> assertThat(context).doesNotHaveBean(KvObservationInterceptor.class));
	}

	private ApplicationContextRunner observed() {
		this.registry.observationConfig().observationHandler(new Collector());
		return this.contextRunner.withPropertyValues("kv.server.interceptors.observation=true")
			.withBean(ObservationRegistry.class, () -> this.registry);
	}

	private List<Observation.Context> contexts(String name) {
		return this.started.stream().filter((context) -> name.equals(context.getName())).toList();
	}

	/** Records observations. */
	private final class Collector implements ObservationHandler<Observation.Context> {

		@Override
		public void onStart(Observation.Context context) {
			KvServerObservationAutoConfigurationTests.this.started.add(context);
		}

		@Override
		public void onStop(Observation.Context context) {
			KvServerObservationAutoConfigurationTests.this.stopped.add(context);
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return true;
		}

	}

	/**
	 * Throws an exception when gRPC calls the handler. gRPC then closes the call itself.
	 */
	static final class FailingInterceptor implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

				@Override
				public void onHalfClose() {
					throw new IllegalStateException("on purpose");
				}

			};
		}

	}

	/** A call without a connection. */
	private static final class ClosableCall extends ServerCall<RangeRequest, RangeResponse> {

		@Override
		public void request(int numMessages) {
		}

		@Override
		public void sendHeaders(Metadata headers) {
		}

		@Override
		public void sendMessage(RangeResponse message) {
		}

		@Override
		public void close(Status status, Metadata trailers) {
		}

		@Override
		public boolean isCancelled() {
			return false;
		}

		@Override
		public MethodDescriptor<RangeRequest, RangeResponse> getMethodDescriptor() {
			return KVGrpc.getRangeMethod();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnConvention {

		@Bean
		KvServerObservationConvention own() {
			return new KvServerObservationConvention() {

				@Override
				public String getName() {
					return "mine";
				}

				@Override
				public KeyValues getLowCardinalityKeyValues(KvServerObservationContext context) {
					return KeyValues.of(KeyValue.of("only", "this"));
				}

			};
		}

	}

}
