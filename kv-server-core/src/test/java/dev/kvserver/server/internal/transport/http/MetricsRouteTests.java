package dev.kvserver.server.internal.transport.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.zip.GZIPInputStream;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;
import dev.kvserver.server.internal.support.metrics.ScrapeMetrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** etcd-contract section 4.4. */
class MetricsRouteTests {

	private static final String TEXT = "# HELP a One.\n# TYPE a gauge\na 1\n";

	private final MetricRegistry registry = new MetricRegistry();

	private final ScrapeMetrics scrapes = new ScrapeMetrics();

	MetricsRouteTests() {
		this.registry.gauge("a", "One.", () -> 1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "GET", "POST", "PUT", "DELETE" })
	void allMethodsReturnText(String method) {
		try (TestHttp1Connection connection = new TestHttp1Connection(route())) {
			String response = connection.send(method + " /metrics HTTP/1.1\r\nHost: kv\r\n\r\n");
			assertThat(TestHttp1Connection.statusOf(response)).isEqualTo("HTTP/1.1 200 OK");
			assertThat(response)
				.contains("Content-Type: text/plain; version=0.0.4; charset=utf-8; escaping=underscores\r\n");
			assertThat(TestHttp1Connection.bodyOf(response)).isEqualTo(TEXT);
		}
		assertThat(this.scrapes.answered().value()).isEqualTo(1);
		assertThat(this.scrapes.inFlight().value()).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "gzip", "deflate, gzip;q=0.5", "GZIP", "br;q=1.0,gzip ; q=1" })
	void theTextIsCompressedIfTheClientAcceptsIt(String accepted) throws IOException {
		KvHttpResponse response = ask(Map.of("accept-encoding", List.of(accepted)));
		assertThat(response.headers()).containsEntry("Content-Encoding", "gzip");
		try (GZIPInputStream plain = new GZIPInputStream(new ByteArrayInputStream(response.body().toByteArray()))) {
			assertThat(new String(plain.readAllBytes(), UTF_8)).isEqualTo(TEXT);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "identity", "gzip;q=0", "gzip;q=0.00", "xgzip" })
	void theTextIsNotCompressedOtherwise(String accepted) {
		KvHttpResponse response = ask(Map.of("accept-encoding", List.of(accepted)));
		assertThat(response.headers()).doesNotContainKey("Content-Encoding");
		assertThat(response.body().toStringUtf8()).isEqualTo(TEXT);
	}

	@Test
	void openMetricsIsNotOffered() {
		Map<String, List<String>> wanted = Map.of("accept", List.of("application/openmetrics-text;version=1.0.0"));
		assertThat(ask(wanted).body().toStringUtf8()).isEqualTo(TEXT);
	}

	@Test
	void requestsAreRefusedIfTheExecutorIsBusy() {
		HttpRoute route = MetricsRoute.of(this.registry, this.scrapes, (task) -> {
			throw new RejectedExecutionException();
		});
		try (TestHttp1Connection connection = new TestHttp1Connection(route)) {
			assertThat(TestHttp1Connection.statusOf(connection.send("GET /metrics HTTP/1.1\r\nHost: kv\r\n\r\n")))
				.isEqualTo("HTTP/1.1 503 Service Unavailable");
		}
		assertThat(this.scrapes.refused().value()).isEqualTo(1);
		assertThat(this.scrapes.inFlight().value()).isZero();
	}

	private HttpRoute route() {
		return MetricsRoute.of(this.registry, this.scrapes, Runnable::run);
	}

	private KvHttpResponse ask(Map<String, List<String>> headers) {
		return route().handler()
			.handle(new ReceivedRequest("GET", "/metrics", Map.of(), headers, ByteString.EMPTY))
			.toCompletableFuture()
			.join();
	}

}
