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
		try (TestHttp1Connection connection = new TestHttp1Connection(
				HttpAccess.of(List.of(), List.of("*", "listed.example")),
				HttpRoute.get(path, (query) -> CompletableFuture.completedFuture(KvHttpResponse.text(200, "x"))))) {
			assertThat(connection.send("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n"
					+ (browser ? BROWSER : "User-Agent: Prometheus/3.0") + "\r\n\r\n"))
				.startsWith("HTTP/1.1 " + status);
		}
	}

}
