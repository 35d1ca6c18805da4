package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerExecutorProvider;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.ServerBuilderCustomizer;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * The threads on which the application's code runs for a call on Spring Boot's server.
 */
@Timeout(120)
class ApplicationServerThreadsTests {

	private static final String CALLER = "application";

	private final ExecutorService executor = Executors.newSingleThreadExecutor((task) -> new Thread(task, CALLER));

	private final ApplicationContextRunner defaults = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvApplicationGrpcServerAutoConfiguration.class, SslAutoConfiguration.class,
				GrpcServerAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.enabled=false", "kv.server.grpc.expose-on-application-server=true",
				"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0")
		.withBean(ResponseThreads.class);

	private final ApplicationContextRunner contextRunner = this.defaults.withBean(GrpcServerExecutorProvider.class,
			() -> () -> this.executor);

	@AfterEach
	void endExecutor() {
		this.executor.shutdownNow();
	}

	@Test
	void customizerWithoutAnExecutorKeepsThePool() {
		ServerBuilderCustomizer<NettyServerBuilder> customizer = (builder) -> builder
			.maxConcurrentCallsPerConnection(9);
		this.defaults.withBean(BindableService.class, () -> new HealthStatusManager().getHealthService())
			.withBean(ServerBuilderCustomizer.class, () -> customizer)
			.run((context) -> {
				ManagedChannel channel = NettyChannelBuilder
					.forAddress("127.0.0.1", context.getBean(GrpcServerLifecycle.class).getPort())
					.usePlaintext()
					.build();
				try (GrpcClient client = new GrpcClient(channel)) {
					client.get("a");
					HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
				}
				assertThat(context.getBean(ResponseThreads.class).names).containsExactly("kv-grpc", "kv-grpc");
			});
	}

	/** An event loop, or a pool with a thread for each processor, would not get there. */
	@Test
	void globalInterceptorThatBlocksHoldsUpNoOtherCall() {
		this.defaults.withBean(Gathering.class).run((context) -> {
			ExecutorService callers = Executors.newCachedThreadPool();
			try (GrpcClient client = connect(context)) {
				Callable<@Nullable String> get = () -> client.get("a");
				for (Future<@Nullable String> value : callers.invokeAll(Collections.nCopies(Gathering.CALLS, get))) {
					assertThat(value.get()).isNull();
				}
			}
			finally {
				callers.shutdownNow();
			}
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void executorOfACustomizerWins(boolean forEachCall) {
		ServerCallExecutorSupplier supplier = new ServerCallExecutorSupplier() {

			@Override
			public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
				return ApplicationServerThreadsTests.this.executor;
			}

		};
		ServerBuilderCustomizer<NettyServerBuilder> customizer = forEachCall
				? (builder) -> builder.callExecutor(supplier) : (builder) -> builder.executor(this.executor);
		this.defaults.withBean(ServerBuilderCustomizer.class, () -> customizer).run((context) -> {
			try (GrpcClient client = connect(context)) {
				client.get("a");
			}
			assertThat(context.getBean(ResponseThreads.class).names).containsExactly(CALLER);
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void getStaysOnTheThreadOfThatServer(boolean audit) {
		this.contextRunner.withPropertyValues("kv.server.interceptors.audit=" + audit).run((context) -> {
			try (GrpcClient client = connect(context)) {
				client.get("a");
			}
			assertThat(context.getBean(ResponseThreads.class).names).containsExactly(CALLER);
		});
	}

	@Test
	void responseOfAPutLeavesTheThreadThatAppliesWrites() {
		this.contextRunner.run((context) -> {
			try (GrpcClient client = connect(context)) {
				client.put("a", "1");
			}
			assertThat(context.getBean(ResponseThreads.class).names).singleElement().isIn(CALLER, "kv-extension");
		});
	}

	@Test
	void guardThatBlocksDoesNotOccupyThatServer() {
		CyclicBarrier twoCalls = new CyclicBarrier(2);
		KvGuard guard = (effect) -> {
			assertThatNoException().isThrownBy(() -> twoCalls.await(1, TimeUnit.MINUTES));
			return true;
		};
		this.contextRunner.withBean(KvGuard.class, () -> guard).run((context) -> {
			try (GrpcClient client = connect(context)) {
				CompletableFuture<Void> other = CompletableFuture.runAsync(() -> client.put("a", "1"));
				client.put("b", "2");
				other.get();
			}
		});
	}

	private static GrpcClient connect(ApplicationContext context) {
		return new GrpcClient(context.getBean(GrpcServerLifecycle.class).getPort());
	}

	/** Blocks at the start and at the message of a call, until all calls are there. */
	@GlobalServerInterceptor
	static final class Gathering implements ServerInterceptor {

		static final int CALLS = 2 * Runtime.getRuntime().availableProcessors() + 1;

		private final CyclicBarrier all = new CyclicBarrier(CALLS);

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			awaitAll();
			return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

				@Override
				public void onMessage(Q message) {
					awaitAll();
					super.onMessage(message);
				}

			};
		}

		private void awaitAll() {
			assertThatNoException().isThrownBy(() -> this.all.await(1, TimeUnit.MINUTES));
		}

	}

	/** Records the thread of each response. */
	@GlobalServerInterceptor
	static final class ResponseThreads implements ServerInterceptor {

		private final List<String> names = new CopyOnWriteArrayList<>();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return next.startCall(new SimpleForwardingServerCall<>(call) {

				@Override
				public void sendMessage(A message) {
					ResponseThreads.this.names.add(Thread.currentThread().getName());
					super.sendMessage(message);
				}

			}, headers);
		}

	}

}
