package dev.kvserver.spring.boot.server.autoconfigure;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

import static org.assertj.core.api.Assertions.assertThat;

/** Beans that are added to the client port. */
class KvServerExtensionsTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	@Test
	void handlersMayUseTheStoreAndInterceptorsAreOrdered() {
		this.contextRunner.withUserConfiguration(Added.class).run((context) -> {
			int port = context.getBean(KvServer.class).port();
			assertThat(get(port, "/app/revision"))
				.isEqualTo(Long.toString(context.getBean(KvServer.class).status().revision()));
			assertThat(post(port, "/v3/kv/range", "{\"key\":\"a2V5\"}")).contains("\"count\":\"1\"");
			assertThat(context.getBean(Seen.class).names()).containsExactly("early", "late");
		});
	}

	@Test
	void authenticatorIsCalled() {
		List<String> seen = new CopyOnWriteArrayList<>();
		this.contextRunner.withPropertyValues("kv.server.auth.enabled=false")
			.withBean(KvAuthenticator.class, () -> (call, headers) -> {
				seen.add("called");
				return null;
			})
			.run((context) -> {
				try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
					client.watch("key");
				}
				assertThat(seen).containsExactly("called");
			});
	}

	private static String get(int port, String path) throws Exception {
		return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build());
	}

	private static String post(int port, String path, String body) throws Exception {
		return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.POST(HttpRequest.BodyPublishers.ofString(body))
			.build());
	}

	private static String send(HttpRequest request) throws Exception {
		return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
	}

	@Configuration(proxyBeanMethods = false)
	static class Added {

		@Bean
		Seen seen() {
			return new Seen(new CopyOnWriteArrayList<>());
		}

		@Bean
		KvHttpHandler revisions(KvStore store) {
			return new Revisions(store);
		}

		@Bean
		@Order(2)
		KvServerInterceptor late(Seen seen) {
			return new RecordingInterceptor("late", seen);
		}

		@Bean
		@Order(1)
		KvServerInterceptor early(Seen seen) {
			return new RecordingInterceptor("early", seen);
		}

	}

	record Seen(List<String> names) {

	}

	/** Writes to the store, and returns the revision. */
	record Revisions(KvStore store) implements KvHttpHandler {

		@Override
		public String path() {
			return "/app/";
		}

		@Override
		public CompletionStage<KvHttpResponse> handle(KvHttpRequest query) {
			return this.store.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build())
				.thenApply((response) -> KvHttpResponse.text(200, String.valueOf(response.getHeader().getRevision())));
		}

	}

	record RecordingInterceptor(String name, Seen seen) implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.seen.names().add(this.name);
			return next.startCall(call, headers);
		}

	}

}
