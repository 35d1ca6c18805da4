package dev.kvserver.server.internal.transport.gateway;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.transport.PortLeakCheck;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** By default, web pages of other origins cannot use the gateway. */
@ExtendWith(PortLeakCheck.class)
class CrossOriginTests {

	private static final String PUT = "{\"key\":\"YQ==\"}";

	private final GatewayServer server = new GatewayServer(true);

	@AfterEach
	void close() {
		this.server.close();
	}

	/** Browsers send such requests without a preflight request. */
	@ParameterizedTest
	@CsvSource({ "Origin, http://evil.example", "Origin, null", "Sec-Fetch-Site, cross-site" })
	void aSimpleRequestOfAnotherOriginIsRejected(String header, String value) throws Exception {
		HttpResponse<String> rejected = this.server.post("/v3/kv/put", PUT, "Content-Type", "text/plain", header,
				value);
		assertThat(rejected.statusCode()).isEqualTo(403);
		assertThat(rejected.headers().map()).doesNotContainKey("access-control-allow-origin");
		assertThat(this.server.keys()).isZero();
	}

	@Test
	void aPreflightRequestOfAnotherOriginIsRejected() {
		HttpResponse<String> rejected = this.server.send("OPTIONS", "/v3/kv/put", "", "Origin", "http://evil.example",
				"Access-Control-Request-Method", "POST");
		assertThat(rejected.statusCode()).isEqualTo(403);
		assertThat(rejected.headers().map()).doesNotContainKey("access-control-allow-methods");
	}

	/** Browsers never send a preflight request before they open a WebSocket. */
	@Test
	void aWebSocketOfAnotherOriginIsRejected() {
		CompletableFuture<String> opened = open("http://evil.example");
		assertThat(opened).failsWithin(60, TimeUnit.SECONDS)
			.withThrowableOfType(ExecutionException.class)
			.havingCause()
			.isInstanceOfSatisfying(WebSocketHandshakeException.class,
					(failure) -> assertThat(failure.getResponse().statusCode()).isEqualTo(403));
		assertThat(open("http://127.0.0.1:" + this.server.server().port())).succeedsWithin(60, TimeUnit.SECONDS);
	}

	private CompletableFuture<String> open(String origin) {
		URI uri = URI.create("ws://127.0.0.1:" + this.server.server().port() + "/v3/kv/put");
		return HttpClient.newHttpClient()
			.newWebSocketBuilder()
			.header("Origin", origin)
			.buildAsync(uri, new WebSocket.Listener() {
			})
			.thenApply((socket) -> {
				socket.abort();
				return "open";
			});
	}

	@Test
	void aRequestOfTheSameOriginIsAccepted() throws Exception {
		String own = "http://127.0.0.1:" + this.server.server().port();
		assertThat(this.server.post("/v3/kv/put", PUT, "Origin", own).statusCode()).isEqualTo(200);
		assertThat(this.server.keys()).isOne();
	}

}
