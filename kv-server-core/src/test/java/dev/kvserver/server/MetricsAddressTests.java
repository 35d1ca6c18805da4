package dev.kvserver.server;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * A server with an address for metrics. The responses are those of etcd 3.7 with
 * {@code --listen-metrics-urls}, where {@code --cors} and {@code --host-whitelist} have
 * no effect.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MetricsAddressTests {

	private final KvServer server = open();

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private static KvServer open() {
		KvServer server = KvServer.open(KvServerOptions.builder()
			.port(Loopback.add(PortOptions.builder().addresses(Loopback.ANY_PORT), Serves.METRICS, Loopback.ANY_PORT)
				.httpAccess(HttpAccess.of(List.of("http://a:1"), List.of("foo.com")))
				.build())
			.build());
		server.listen();
		return server;
	}

	@AfterAll
	void close() {
		this.server.close();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			GET|/metrics|200|# TYPE etcd_server_has_leader gauge
			GET|/health|200|{"health":"true","reason":""}
			GET|/livez|200|ok
			GET|/readyz|200|ok
			GET|/readyz/serializable_read|200|ok
			POST|/health|405|Method Not Allowed
			DELETE|/livez|405|Method Not Allowed
			OPTIONS|/health|405|Method Not Allowed
			GET|//metrics|307|
			GET|/|404|404 page not found
			GET|/version|404|404 page not found
			OPTIONS|/version|404|404 page not found
			GET|/debug/vars|404|404 page not found
			GET|/metrics/|404|404 page not found
			GET|/health/x|404|404 page not found
			POST|/v3/kv/range|404|404 page not found
			POST|/v3/watch|404|404 page not found
			""")
	void onlyMetricsAndHealthAreServed(String method, String path, int status, @Nullable String body) throws Exception {
		int port = this.server.metricsAddresses().get(0).getPort();
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.header("Origin", "http://a:1")
			.method(method, HttpRequest.BodyPublishers.ofString("{}"))
			.build();
		HttpResponse<String> response = this.client.send(request, HttpResponse.BodyHandlers.ofString());
		assertThat(response.statusCode()).isEqualTo(status);
		assertThat(response.body()).contains((body != null) ? body : "");
		assertThat(response.headers().map().keySet()).noneMatch((name) -> name.startsWith("access-control"));
		if (status == 404) {
			assertThat(response.body()).isEqualTo("404 page not found\n");
			assertThat(response.headers().map()).containsEntry("content-type", List.of("text/plain; charset=utf-8"))
				.containsEntry("x-content-type-options", List.of("nosniff"));
		}
	}

	@Test
	void callsAreRejected() {
		try (ClosableChannel channel = new ClosableChannel(
				NettyChannelBuilder.forAddress(this.server.metricsAddresses().get(0)).usePlaintext().build())) {
			assertThatExceptionOfType(StatusRuntimeException.class)
				.isThrownBy(() -> KVGrpc.newBlockingStub(channel).range(RangeRequest.getDefaultInstance()))
				.extracting((failure) -> failure.getStatus().getCode())
				.isEqualTo(Status.Code.UNAVAILABLE);
		}
	}

}
