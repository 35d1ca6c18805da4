package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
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

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvApplicationGrpcServerAutoConfiguration.class, SslAutoConfiguration.class,
				GrpcServerAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.enabled=false", "kv.server.grpc.expose-on-application-server=true",
				"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0")
		.withBean(GrpcServerExecutorProvider.class, () -> () -> this.executor)
		.withBean(ResponseThreads.class);

	@AfterEach
	void endExecutor() {
		this.executor.shutdownNow();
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
