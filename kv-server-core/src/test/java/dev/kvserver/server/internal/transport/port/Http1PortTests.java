package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.function.UnaryOperator;

import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * HTTP/1 over real sockets.
 */
@ExtendWith(PortLeakCheck.class)
class Http1PortTests {

	private static final String GET_VERSION = "GET /version HTTP/1.1\r\nHost: x\r\n\r\n";

	private final OpenPort server = new OpenPort(UnaryOperator.identity());

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void aPostOf200KilobytesArrivesWhole() throws IOException {
		try (RawConnection client = this.server.connect()) {
			client.send("POST /length HTTP/1.1\r\nHost: x\r\nContent-Length: 200000\r\n\r\n" + "x".repeat(200_000));
			assertThat(client.readResponse().body()).isEqualTo("200000");
			assertThat(client.send(GET_VERSION).readResponse().status()).isEqualTo(200);
		}
	}

	@Test
	void aClientThatPrefersHttp2GetsHttp1() throws Exception {
		try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_2).build()) {
			URI uri = URI.create("http://127.0.0.1:" + this.server.port.port() + "/version");
			HttpResponse<String> response = client.send(HttpRequest.newBuilder(uri).build(),
					HttpResponse.BodyHandlers.ofString());
			assertThat(response.statusCode()).isEqualTo(200);
			assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
		}
	}

	@Test
	void aRefusalArrivesWhileTheClientIsStillSending() throws IOException {
		try (RawConnection client = this.server.connect()) {
			client.send("POST /length HTTP/1.1\r\nHost: x\r\nContent-Length: 3000000\r\n\r\n" + "x".repeat(300_000));
			assertThat(client.readResponse().status()).isEqualTo(413);
			assertThat(client.readToEnd()).isEmpty();
		}
	}

	@Test
	void aClientThatStopsSendingStillGetsItsResponses() throws IOException {
		try (RawConnection client = this.server.connect()) {
			client.send(GET_VERSION + GET_VERSION).endOutput();
			assertThat(client.readResponse().status()).isEqualTo(200);
			assertThat(client.readResponse().status()).isEqualTo(200);
			assertThat(client.readToEnd()).isEmpty();
		}
	}

	@Test
	void aClientThatStopsSendingStillGetsALateResponse() throws IOException {
		try (RawConnection client = this.server.connect()) {
			client.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n" + GET_VERSION).endOutput();
			await("requested").until(() -> this.server.laterRequests.get() == 1);
			this.server.later.complete(KvHttpResponse.text(200, "late"));
			assertThat(client.readResponse().body()).isEqualTo("late");
			assertThat(client.readResponse().status()).isEqualTo(200);
			assertThat(client.readToEnd()).isEmpty();
		}
	}

	@Test
	void aClientThatStopsInTheMiddleOfARequestIsClosed() throws IOException {
		try (RawConnection client = this.server.connect()) {
			assertThat(client.send("GET /ver").endOutput().readToEnd()).isEmpty();
		}
		try (RawConnection client = this.server.connect()) {
			client.send("POST /length HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nabc").endOutput();
			assertThat(client.readToEnd()).isEmpty();
		}
	}

	@Test
	void requestsSentAheadWaitForTheCurrentResponse() throws IOException {
		try (RawConnection client = this.server.connect()) {
			client.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
			await("requested").until(() -> this.server.laterRequests.get() == 1);
			String ahead = GET_VERSION.repeat(1000);
			client.send(ahead);
			this.server.later.complete(KvHttpResponse.text(200, "late"));
			assertThat(client.readResponse().body()).isEqualTo("late");
			for (int i = 0; i < 1000; i++) {
				assertThat(client.readResponse().status()).isEqualTo(200);
			}
		}
	}

}
