package dev.kvserver.server.internal.transport.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.options.HttpAccess;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What a web page can read after it has pointed its own host name at the server. */
class RebindingTests {

	private static final String BROWSER = "User-Agent: Mozilla/5.0";

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			/metrics    | evil.example:2379 | true  | 421
			/debug/vars | evil.example:2379 | true  | 421
			/readable   | evil.example:2379 | true  | 421
			/metrics    | localhost:2379    | true  | 200
			/metrics    | 10.0.0.1:2379     | true  | 200
			/metrics    | listed.example    | true  | 200
			/metrics    | kv.example:2379   | false | 200
			/health     | kv.example:2379   | true  | 200
			/version    | kv.example:2379   | true  | 200
			""")
	void onlyABrowserWithAnUnknownNameIsRefused(String path, String host, boolean browser, int status) {
		HttpRoutes routes = new HttpRoutes(List.of(route(path)), List.of(), () -> false, null);
		assertThat(get(routes, path, host, browser)).startsWith("HTTP/1.1 " + status);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			/metrics | evil.example:2381 | true  | 421
			/metrics | localhost:2381    | true  | 200
			/metrics | listed.example    | true  | 200
			/metrics | kv.example:2381   | false | 200
			/health  | kv.example:2381   | true  | 200
			""")
	void addressForMetricsHasTheSameRule(String path, String host, boolean browser, int status) {
		HttpRoutes routes = new HttpRoutes(List.of(route(path)), List.of(), () -> false, null);
		assertThat(get(routes.forMetrics(), path, host, browser)).startsWith("HTTP/1.1 " + status);
	}

	private static HttpRoute route(String path) {
		return HttpRoute.get(path, (query) -> CompletableFuture.completedFuture(KvHttpResponse.text(200, "x")));
	}

	private static String get(HttpRoutes routes, String path, String host, boolean browser) {
		try (TestHttp1Connection connection = new TestHttp1Connection(
				HttpAccess.of(List.of(), List.of("*", "listed.example")), routes)) {
			return connection.send("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n"
					+ (browser ? BROWSER : "User-Agent: Prometheus/3.0") + "\r\n\r\n");
		}
	}

}
