package dev.kvserver.spring.boot.server.internal.observation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.testing.Waiting;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.util.concurrent.FastThreadLocalThread;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.exception.GrpcExceptionHandler;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** The threads that a get passes in an application with tracing, on both servers. */
@Timeout(120)
class ThreadChangesTests {

	private static final String LOOP = "event loop";

	private static final String POOL = "kv-extension";

	private final Traces traces = new Traces();

	private final Probe probe = new Probe();

	private final KvGuard guard = (effect) -> {
		this.probe.note();
		return effect.isWithin("a");
	};

	private final ApplicationContextRunner application = this.traces.server()
		.withConfiguration(
				AutoConfigurations.of(KvApplicationGrpcServerAutoConfiguration.class, SslAutoConfiguration.class,
						GrpcServerAutoConfiguration.class, GrpcServerObservationAutoConfiguration.class))
		.withPropertyValues("kv.server.grpc.expose-on-application-server=true", "spring.grpc.server.address=127.0.0.1",
				"spring.grpc.server.port=0")
		.withBean(Probe.class, () -> this.probe);

	@Test
	void getWithANonBlockingGuardStaysOnItsEventLoop() {
		GrpcExceptionHandler handler = (exception) -> Status.OUT_OF_RANGE.asException();
		KvGuard throwing = (effect) -> {
			if (effect.reads("ab")) {
				throw new IllegalArgumentException("thrown by the test");
			}
			return true;
		};
		this.application.withBean("first", KvGuard.class, () -> KvGuard.nonBlocking(this.guard))
			.withBean("second", KvGuard.class, () -> KvGuard.nonBlocking(throwing))
			.withBean(GrpcExceptionHandler.class, () -> handler)
			.run((context) -> {
				for (int port : ports(context)) {
					try (GrpcClient client = new GrpcClient(port)) {
						assertThat(threadsOfAGet(client)).containsExactly(LOOP);
					}
				}
				assertThat(this.traces.named("etcdserverpb.KV/Range", 2)).hasSize(2);
				for (int port : ports(context)) {
					try (GrpcClient client = new GrpcClient(port)) {
						assertThatRuntimeException().isThrownBy(() -> client.get("b"))
							.withMessageContaining("permission denied");
						assertThatRuntimeException().isThrownBy(() -> client.get("ab"))
							.withMessageContaining("OUT_OF_RANGE");
					}
				}
			});
	}

	@Test
	void getWithAGuardThatMayBlockVisitsThePoolForItsRequest() {
		this.application.withBean("first", KvGuard.class, () -> KvGuard.nonBlocking((effect) -> true))
			.withBean("second", KvGuard.class, () -> this.guard)
			.run((context) -> assertThreadsOfAGet(context, LOOP, POOL, LOOP));
	}

	@Test
	void getWithAnInterceptorThatMayBlockVisitsThePoolForItsStart() {
		this.application.withBean(Passing.class).run((context) -> assertThreadsOfAGet(context, POOL, LOOP));
	}

	@Test
	void getWithAnAuthenticatorVisitsThePoolForItsStart() {
		KvAuthenticator authenticator = (call, headers) -> {
			this.probe.note();
			return "root";
		};
		this.application.withBean(KvAuthenticator.class, () -> authenticator)
			.withPropertyValues("kv.server.auth.enabled=true", "kv.server.auth.users.root.password=secret",
					"kv.server.auth.bcrypt-cost=4", "kv.server.interceptors.audit=true")
			.run((context) -> assertThreadsOfAGet(context, POOL, LOOP));
	}

	/** The last event joins the task in the pool if that task is still running. */
	private void assertThreadsOfAGet(ApplicationContext context, String... threads) {
		for (int port : ports(context)) {
			try (GrpcClient client = new GrpcClient(port)) {
				Waiting.await("a get that ends on its event loop")
					.untilAsserted(() -> assertThat(threadsOfAGet(client)).containsExactly(threads));
			}
		}
	}

	private List<String> threadsOfAGet(GrpcClient client) throws InterruptedException {
		client.get("a");
		return this.probe.calls.take();
	}

	private static List<Integer> ports(ApplicationContext context) {
		return List.of(context.getBean(KvServer.class).port(), context.getBean(GrpcServerLifecycle.class).getPort());
	}

	static final class Passing implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return next.startCall(call, headers);
		}

	}

	/**
	 * Records each change of threads, for one call at a time. It counts as built-in, so
	 * that its wrappers do not influence the threads.
	 */
	static final class Probe implements NonBlockingInterceptor {

		private final BlockingQueue<List<String>> calls = new LinkedBlockingQueue<>();

		private final List<String> threads = new ArrayList<>();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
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

				@Override
				public void onComplete() {
					super.onComplete();
					end();
				}

			};
		}

		synchronized void note() {
			Thread current = Thread.currentThread();
			String name = (current instanceof FastThreadLocalThread) ? LOOP : current.getName();
			if (this.threads.isEmpty() || !this.threads.getLast().equals(name)) {
				this.threads.add(name);
			}
		}

		private synchronized void end() {
			note();
			this.calls.add(List.copyOf(this.threads));
			this.threads.clear();
		}

	}

}
