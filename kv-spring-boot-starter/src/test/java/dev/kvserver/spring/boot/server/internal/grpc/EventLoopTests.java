package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.spring.boot.server.KvGrpcServices;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerObservationAutoConfiguration;
import dev.kvserver.testing.Waiting;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.util.concurrent.FastThreadLocalThread;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerExecutorProvider;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerObservationAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.ServerBuilderCustomizer;
import org.springframework.grpc.server.exception.GrpcExceptionHandler;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.service.GrpcService;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** What runs on the event loops of Spring Boot's gRPC server, and what never does. */
@Timeout(120)
class EventLoopTests {

	private static final String LOOP = "event loop";

	private static final String VIRTUAL = "virtual";

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvApplicationGrpcServerAutoConfiguration.class, SslAutoConfiguration.class,
				GrpcServerAutoConfiguration.class, ObservationAutoConfiguration.class,
				GrpcServerObservationAutoConfiguration.class, KvServerObservationAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.enabled=false", "kv.server.grpc.expose-on-application-server=true",
				"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0");

	@Test
	void getNeverChangesThreadsAndAPutOnlyToBeApplied() {
		this.contextRunner.withBean(NonBlocking.class)
			.withPropertyValues("kv.server.interceptors.rate-limit.calls-per-second=1000")
			.run((context) -> {
				Threads threads = context.getBean(Threads.class);
				try (GrpcClient client = new GrpcClient(connect(context))) {
					client.get("a");
					assertThat(threads.takeChanges()).containsExactly(LOOP);
					client.put("a", "1");
					assertThat(threads.takeChanges()).containsExactly(LOOP, "kv-apply");
					client.watch("a");
					assertThat(threads.takeChanges()).containsExactly(LOOP, "kv-watch");
				}
			});
	}

	@Test
	void largeReadLeavesTheEventLoop() {
		this.contextRunner.withBean(NonBlocking.class).run((context) -> {
			ManagedChannel channel = connect(context);
			try (GrpcClient client = new GrpcClient(channel)) {
				Stream.of("a", "b", "c").forEach((key) -> client.put(key, "v".repeat(500_000)));
				context.getBean(Threads.class).takeChanges();
				ByteString all = ByteString.copyFrom(new byte[1]);
				assertThat(KVGrpc.newBlockingStub(channel)
					.range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build())
					.getKvsCount()).isEqualTo(3);
				assertThat(context.getBean(Threads.class).takeChanges()).hasSize(2).startsWith(LOOP);
			}
		});
	}

	@Test
	void exceptionOfAnInterceptorThatNeverBlocksReachesTheHandlers() {
		GrpcExceptionHandler handler = (exception) -> Status.PERMISSION_DENIED.asException();
		this.contextRunner.withBean(Rejecting.class)
			.withBean(GrpcExceptionHandler.class, () -> handler)
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(connect(context))) {
					assertThatRuntimeException().isThrownBy(() -> client.get("a"))
						.withMessageContaining("PERMISSION_DENIED");
				}
			});
	}

	@ParameterizedTest
	@MethodSource
	void interceptorThatMayBlockRunsOnceAndOnlyInAPool(UnaryOperator<ApplicationContextRunner> interceptor) {
		interceptor.apply(this.contextRunner).run((context) -> {
			try (GrpcClient client = new GrpcClient(connect(context))) {
				GrpcClient.OpenWatch watch = client.watch("a");
				client.put("a", "1");
				assertThat(client.get("a")).isEqualTo("1");
				assertThat(watch.eventValues(1)).containsExactly("1");
			}
			Threads threads = context.getBean(Threads.class);
			assertThat(threads.takeChanges()).isSubsetOf("kv-grpc", "kv-extension");
			assertThat(threads.methods).containsOnlyOnce("Put", "Range");
		});
	}

	static Stream<Named<UnaryOperator<ApplicationContextRunner>>> interceptorThatMayBlockRunsOnceAndOnlyInAPool() {
		return Stream.of(Named.of("global", (runner) -> runner.withBean(Global.class)),
				Named.of("global, but excluded from the client port",
						(runner) -> runner.withBean("global", Global.class)
							.withPropertyValues("kv.server.interceptors.exclude=global")),
				Named.of("of the KV server", (runner) -> runner.withBean(Blocking.class)),
				Named.of("of the builder", (runner) -> runner.withUserConfiguration(OnTheBuilder.class)),
				Named.of("of the service", (runner) -> runner.withUserConfiguration(OnTheService.class)),
				Named.of("around the service", (runner) -> runner.withUserConfiguration(AroundTheService.class)));
	}

	/** The calls share a connection, and thus an event loop. */
	@ParameterizedTest
	@ValueSource(strings = { "kv-grpc", VIRTUAL })
	void serviceThatBlocksHoldsUpNoOtherCall(String executor) {
		ApplicationContextRunner runner = executor.equals(VIRTUAL) ? this.contextRunner
			.withBean(GrpcServerExecutorProvider.class, () -> Executors::newVirtualThreadPerTaskExecutor)
				: this.contextRunner;
		runner.withBean(SlowService.class).run((context) -> {
			SlowService service = context.getBean(SlowService.class);
			ManagedChannel channel = connect(context);
			try (GrpcClient client = new GrpcClient(channel)) {
				List<? extends Future<?>> calls = Stream
					.generate(() -> HealthGrpc.newFutureStub(channel).check(HealthCheckRequest.getDefaultInstance()))
					.limit(20)
					.toList();
				Waiting.await("all calls").until(() -> service.threads.size() == calls.size());
				client.put("a", "1");
				assertThat(client.get("a")).isEqualTo("1");
				calls.getFirst().cancel(true);
				assertThat(service.cancelledOn.get()).isEqualTo(executor);
				service.released.countDown();
				calls.getLast().get();
				assertThat(service.threads).containsOnly(executor);
			}
		});
	}

	private static ManagedChannel connect(ApplicationContext context) {
		return NettyChannelBuilder.forAddress("127.0.0.1", context.getBean(GrpcServerLifecycle.class).getPort())
			.usePlaintext()
			.build();
	}

	private static String thread() {
		Thread thread = Thread.currentThread();
		if (thread.isVirtual()) {
			return VIRTUAL;
		}
		return (thread instanceof FastThreadLocalThread) ? LOOP : thread.getName();
	}

	/** Records the threads of a call's start, its requests and its responses. */
	static class Threads implements ServerInterceptor {

		final List<String> methods = new CopyOnWriteArrayList<>();

		private final List<String> changes = new ArrayList<>();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.methods.add(String.valueOf(call.getMethodDescriptor().getBareMethodName()));
			note();
			ServerCall<Q, A> recorded = new SimpleForwardingServerCall<>(call) {

				@Override
				public void sendMessage(A message) {
					note();
					super.sendMessage(message);
				}

			};
			return new SimpleForwardingServerCallListener<>(next.startCall(recorded, headers)) {

				@Override
				public void onMessage(Q message) {
					note();
					super.onMessage(message);
				}

			};
		}

		private synchronized void note() {
			if (this.changes.isEmpty() || !this.changes.getLast().equals(thread())) {
				this.changes.add(thread());
			}
		}

		synchronized List<String> takeChanges() {
			List<String> taken = List.copyOf(this.changes);
			this.changes.clear();
			return taken;
		}

	}

	static final class NonBlocking extends Threads implements KvServerInterceptor {

		@Override
		public boolean isNonBlocking() {
			return true;
		}

	}

	static final class Blocking extends Threads implements KvServerInterceptor {

	}

	static final class Rejecting implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			throw new IllegalArgumentException("The tenant is missing");
		}

		@Override
		public boolean isNonBlocking() {
			return true;
		}

	}

	@GlobalServerInterceptor
	static final class Global extends Threads {

	}

	static class Plain {

		@Bean
		Threads threads() {
			return new Threads();
		}

	}

	static class OnTheBuilder extends Plain {

		@Bean
		ServerBuilderCustomizer<NettyServerBuilder> customizer(Threads threads) {
			return (builder) -> builder.intercept(threads);
		}

	}

	static class OnTheService extends Plain {

		@GrpcService(interceptors = Threads.class)
		BindableService kvKvService(KvGrpcServices services) {
			return services.kv();
		}

	}

	/** The application's bean hides the service, like a server of its own would. */
	static class AroundTheService {

		private final Threads threads = new Threads();

		@Bean
		Threads threads() {
			return this.threads;
		}

		@Bean
		BindableService kvKvService(KvGrpcServices services) {
			ServerInterceptor atTheStart = new ServerInterceptor() {

				@Override
				public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
						ServerCallHandler<Q, A> next) {
					return AroundTheService.this.threads.interceptCall(call, headers,
							(ignored, same) -> next.startCall(call, same));
				}

			};
			return () -> ServerInterceptors.intercept(services.kv(), atTheStart);
		}

	}

	static final class SlowService extends HealthGrpc.HealthImplBase {

		private final List<String> threads = new CopyOnWriteArrayList<>();

		private final CompletableFuture<String> cancelledOn = new CompletableFuture<>();

		private final CountDownLatch released = new CountDownLatch(1);

		@Override
		public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> response) {
			Context.current().addListener((cancelled) -> this.cancelledOn.complete(thread()), Runnable::run);
			this.threads.add(thread());
			Uninterruptibles.awaitUninterruptibly(this.released);
			response.onNext(HealthCheckResponse.getDefaultInstance());
			response.onCompleted();
		}

	}

}
