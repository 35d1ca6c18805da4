package dev.kvserver.sample.cluster;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Ports;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.grpc.server.GlobalServerInterceptor;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Members whose global interceptor refuses every call. */
@Timeout(180)
@Tag("more-integration")
class GuardedClusterTests {

	private final String network = Ports.reserveNetwork();

	private final RefusingAll interceptor = new RefusingAll();

	@Test
	void peerPortIsNotIntercepted(@TempDir Path directory) {
		member("a", directory).run((a) -> member("b", directory).run((b) -> {
			await().ignoreExceptions().untilAsserted(() -> {
				a.getBean(KvClient.class).put("key", "1");
				assertThat(b.getBean(KvClient.class).get("key")).isNotNull();
			});
			URI range = URI.create("http://127.0.0.1:" + b.getBean(KvServer.class).port() + "/v3/kv/range");
			HttpRequest request = HttpRequest.newBuilder(range).POST(HttpRequest.BodyPublishers.ofString("{}")).build();
			assertThat(HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
				.isEqualTo(401);
			assertThat(this.interceptor.methods).containsExactly("etcdserverpb.KV/Range");
		}));
	}

	private ApplicationContextRunner member(String name, Path directory) {
		return new ApplicationContextRunner().withPropertyValues("kv.server.store.type=auto")
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class,
					KvClientPortAutoConfiguration.class, KvClientAutoConfiguration.class))
			.withBean(RefusingAll.class, () -> this.interceptor)
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "kv.server.name=" + name,
					"kv.cluster.members=a=http://" + this.network + "1:2380,b=http://" + this.network + "2:2380",
					"kv.server.store.data-dir=" + directory.resolve(name));
	}

	@GlobalServerInterceptor
	static final class RefusingAll implements ServerInterceptor {

		private final Set<String> methods = ConcurrentHashMap.newKeySet();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.methods.add(call.getMethodDescriptor().getFullMethodName());
			throw Status.UNAUTHENTICATED.asRuntimeException();
		}

	}

}
