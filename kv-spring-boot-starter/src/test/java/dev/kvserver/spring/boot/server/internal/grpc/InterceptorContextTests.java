package dev.kvserver.spring.boot.server.internal.grpc;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.annotation.Order;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static org.assertj.core.api.Assertions.assertThat;

/** The gRPC context in which the application's interceptors handle responses. */
@Timeout(120)
class InterceptorContextTests {

	private static final String NAME = "interceptor-context";

	private static final Context.Key<String> TENANT = Context.keyWithDefault("tenant", "nobody");

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
		.withBean(Tenant.class);

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void responsesHaveTheValuesOfTheCallOnEachServer(boolean nonBlocking) {
		Recorder recorder = new Recorder(nonBlocking);
		this.contextRunner
			.withConfiguration(AutoConfigurations.of(KvApplicationGrpcServerAutoConfiguration.class,
					SslAutoConfiguration.class, GrpcServerAutoConfiguration.class))
			.withPropertyValues("kv.server.grpc.expose-on-application-server=true",
					"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0",
					"kv.server.in-process.enabled=true", "kv.server.in-process.name=" + NAME)
			.withBean(Recorder.class, () -> recorder)
			.run((context) -> {
				int port = context.getBean(KvServer.class).port();
				assertHasTenant(recorder, new GrpcClient(port));
				assertHasTenant(recorder, new GrpcClient(InProcessChannelBuilder.forName(NAME).build()));
				assertHasTenant(recorder, new GrpcClient(context.getBean(GrpcServerLifecycle.class).getPort()));
				recorder.seen.clear();
				HttpRequest put = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/put"))
					.version(HttpClient.Version.HTTP_1_1)
					.POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
					.build();
				HttpClient.newHttpClient().send(put, HttpResponse.BodyHandlers.discarding());
				assertThat(recorder.seen).contains("sendMessage for acme").allMatch((each) -> each.endsWith("acme"));
			});
	}

	@Test
	void interceptorThatCarriesTheContextOverKeepsResponsesOffTheServersThreads() {
		Recorder recorder = new Recorder(false);
		this.contextRunner.withBean(Asynchronous.class).withBean(Recorder.class, () -> recorder).run((context) -> {
			assertHasTenant(recorder, new GrpcClient(context.getBean(KvServer.class).port()));
			assertThat(recorder.threads).containsExactly("kv-extension");
		});
	}

	private static void assertHasTenant(Recorder recorder, GrpcClient client) throws InterruptedException {
		recorder.seen.clear();
		try (client) {
			GrpcClient.OpenWatch watch = client.watch("a");
			client.put("a", "1");
			assertThat(client.get("a")).isEqualTo("1");
			assertThat(watch.eventValues(1)).containsExactly("1");
			assertThat(recorder.seen).containsOnly("sendHeaders for acme", "sendMessage for acme", "close for acme");
		}
	}

	@Order(1)
	static final class Tenant implements KvServerInterceptor {

		@Override
		public boolean isNonBlocking() {
			return true;
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return Contexts.interceptCall(Context.current().withValue(TENANT, "acme"), call, headers, next);
		}

	}

	@Order(2)
	static final class Asynchronous implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return CompletableFuture
				.supplyAsync(() -> next.startCall(call, headers),
						Context.currentContextExecutor((task) -> new Thread(task).start()))
				.join();
		}

	}

	@Order(3)
	static final class Recorder implements KvServerInterceptor {

		private final Set<String> seen = ConcurrentHashMap.newKeySet();

		private final Set<String> threads = ConcurrentHashMap.newKeySet();

		private final boolean nonBlocking;

		Recorder(boolean nonBlocking) {
			this.nonBlocking = nonBlocking;
		}

		@Override
		public boolean isNonBlocking() {
			return this.nonBlocking;
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return next.startCall(new SimpleForwardingServerCall<>(call) {

				@Override
				public void sendHeaders(Metadata sent) {
					note("sendHeaders");
					super.sendHeaders(sent);
				}

				@Override
				public void sendMessage(A message) {
					note("sendMessage");
					super.sendMessage(message);
				}

				@Override
				public void close(Status status, Metadata trailers) {
					note("close");
					super.close(status, trailers);
				}

			}, headers);
		}

		private void note(String callback) {
			this.seen.add(callback + " for " + TENANT.get());
			this.threads.add(Thread.currentThread().getName());
		}

	}

}
