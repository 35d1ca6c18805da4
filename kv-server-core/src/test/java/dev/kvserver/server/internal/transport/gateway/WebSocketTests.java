package dev.kvserver.server.internal.transport.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import com.google.gson.JsonParser;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.options.PortTransport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Section 4.2 of the contract, WebSocket. */
@Timeout(300)
@ExtendWith(PortLeakCheck.class)
class WebSocketTests {

	private static final String GOOD = "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==";

	private final GatewayServer server = new GatewayServer(true);

	private final HttpClient client = HttpClient.newHttpClient();

	@AfterEach
	void close() {
		this.client.shutdownNow();
		this.server.close();
	}

	@Test
	void aWatchSendsAndReceivesMessages() throws Exception {
		try (Connection connection = connection("/v3/watch")) {
			connection.send("{\"create_request\":{\"key\":\"YQ==\"}}");
			assertThat(connection.receive()).startsWith("{\"result\":{").contains("\"created\":true");
			this.server.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
			assertThat(connection.receive()).contains("\"events\"");
			connection.send("{\"cancel_request\":");
			connection.send("{}}");
			assertThat(connection.receive()).contains("\"canceled\":true");
			connection.socket.sendPing(ByteBuffer.wrap(new byte[] { 1, 2 })).get(60, TimeUnit.SECONDS);
			assertThat(connection.receive()).isEqualTo("pong 2");
			this.server.server().drain();
			assertThat(connection.receive())
				.isEqualTo("{\"error\":{\"code\":14,\"message\":\"etcdserver: server stopped\"}}");
			assertThat(connection.receive()).isEqualTo("closed 1000");
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			/v3/kv/put|{"key":"YQ=="}|"revision":"2"
			/v3beta/kv/put|{"key":"YQ=="}|"revision":"2"
			/v3/kv/put|{nonsense}|{"code":3,"message":
			/v3/kv/range|{}|{"code":3,"message":"etcdserver: key is not provided"}
			/v3/nothing|{}|{"code":5,"message":"Not Found"}
			""")
	void unaryCallsHaveOneResponse(String path, String request, String expected) throws Exception {
		try (Connection connection = connection(path)) {
			connection.send(request);
			assertThat(connection.receive()).contains(expected);
			assertThat(connection.receive()).isEqualTo("closed 1000");
		}
	}

	@Test
	void aDisconnectCancelsTheCall() throws Exception {
		this.server.post("/v3/lock/lock", "{\"name\":\"bA==\"}");
		try (Connection connection = connection("/v3/lock/lock")) {
			connection.send("{\"name\":\"bA==\"}");
			this.server.awaitKeys(2);
			connection.socket.sendClose(WebSocket.NORMAL_CLOSURE, "").get(60, TimeUnit.SECONDS);
			assertThat(connection.receive()).isEqualTo("closed 1000");
			this.server.awaitKeys(1);
		}
		try (Connection connection = connection("/v3/lock/lock")) {
			connection.send("{\"name\":\"bA==\"}");
			this.server.awaitKeys(2);
			connection.socket.abort();
			this.server.awaitKeys(1);
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 30_000 })
	void aDisconnectIsNoticedBehindFurtherMessages(int bytes) throws Exception {
		try (GatewayServer own = new GatewayServer(PortTransport.NIO);
				Connection connection = connection(own, "/v3/lock/lock")) {
			own.post("/v3/lease/grant", "{\"ID\":1,\"TTL\":3600}");
			own.post("/v3/lease/grant", "{\"ID\":2,\"TTL\":3600}");
			own.post("/v3/lock/lock", "{\"name\":\"bA==\",\"lease\":1}");
			connection.send("{\"name\":\"bA==\",\"lease\":2}");
			own.awaitKeys(2);
			for (int i = 0; i < 5; i++) {
				connection.send("{}" + " ".repeat(bytes));
			}
			connection.socket.sendPing(ByteBuffer.allocate(0)).get(60, TimeUnit.SECONDS);
			assertThat(connection.receive()).isEqualTo("pong 0");
			connection.socket.abort();
			own.awaitKeys(1);
		}
	}

	/**
	 * A cookie named token has the same effect as the protocol "Bearer, (token)", and
	 * takes precedence.
	 */
	@Test
	void theTokenCanBeAProtocolOrACookie() throws Exception {
		this.server.post("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"p\"}");
		this.server.post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
		this.server.post("/v3/auth/enable", "");
		String token = JsonParser
			.parseString(this.server.post("/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"p\"}").body())
			.getAsJsonObject()
			.get("token")
			.getAsString();
		assertThat(put((builder) -> builder)).contains("user name is empty");
		assertThat(put((builder) -> builder.subprotocols("Bearer", token))).contains("\"revision\":\"2\"");
		assertThat(put((builder) -> builder.header("Cookie", "a=b; token=" + token))).contains("\"revision\":\"3\"");
		assertThat(put((builder) -> builder.subprotocols("Bearer", token).header("Cookie", "token=no.1")))
			.contains("invalid auth token");
	}

	private String put(UnaryOperator<WebSocket.Builder> with) throws Exception {
		try (Connection connection = new Connection(this.server, "/v3/kv/put", with)) {
			connection.send("{\"key\":\"YQ==\"}");
			return connection.receive();
		}
	}

	@Test
	@Tag("more-integration")
	void anIdleConnectionIsClosed() throws Exception {
		try (GatewayServer other = new GatewayServer(Duration.ofSeconds(2));
				Connection connection = connection(other, "/v3/watch")) {
			assertThat(connection.receive()).isEqualTo("closed 1001");
		}
	}

	@Test
	void aMessageThatIsTooLargeClosesTheConnection() throws Exception {
		try (Connection connection = connection("/v3/watch")) {
			connection.send("{\"create_request\":{\"key\":\"YQ==\"}}");
			assertThat(connection.receive()).contains("\"created\":true");
			connection.send("A".repeat(8 << 20));
			assertThat(connection.receive()).isIn("closed 1009", "closed");
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			GET|/v3/watch|Sec-WebSocket-Version: 12|400 Bad Request
			GET|/v3/watch|Sec-WebSocket-Version: 13|400 Bad Request
			GET|/v3/watch|Sec-WebSocket-Version: 13\\r\\nSec-WebSocket-Key: dGVzdA==|400 Bad Request
			GET|/v3/watch|Sec-WebSocket-Version: 13\\r\\nSec-WebSocket-Key: !|400 Bad Request
			POST|/v3/watch|GOOD|405 Method Not Allowed
			GET|/version|GOOD|200 OK
			GET|/v3/watch|GOOD|101 Switching Protocols
			GET|/v3/watch|Content-Length: 2\\r\\nGOOD|400 Bad Request
			""")
	void onlyAWellFormedHandshakeIsAccepted(String method, String path, String headers, String status)
			throws Exception {
		try (GatewayServer.Open raw = raw(method + ' ' + path
				+ " HTTP/1.1\r\nHost: x\r\nConnection: keep-alive, Upgrade" + "\r\nUpgrade: websocket\r\n"
				+ headers.replace("GOOD", GOOD).replace("\\r\\n", "\r\n") + "\r\n\r\n{}")) {
			assertThat(raw.line()).isEqualTo("HTTP/1.1 " + status);
		}
	}

	/** RFC 6455, section 5.1: a server must close upon a frame that is not masked. */
	@Test
	void anUnmaskedFrameClosesTheConnection() throws Exception {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.server.server().port())) {
			socket.setSoTimeout(60_000);
			socket.getOutputStream().write("""
					GET /v3/watch HTTP/1.1
					Host: x
					Connection: Upgrade
					Upgrade: websocket
					Sec-WebSocket-Version: 13
					Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==

					""".replace("\n", "\r\n").getBytes(StandardCharsets.US_ASCII));
			GatewayServer.Open answer = new GatewayServer.Open(socket);
			assertThat(answer.line()).isEqualTo("HTTP/1.1 101 Switching Protocols");
			assertThat(answer.line()).isEqualTo("Upgrade: websocket");
			assertThat(answer.line()).isEqualTo("Connection: Upgrade");
			// The example of RFC 6455, section 1.3.
			assertThat(answer.line()).isEqualTo("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
			assertThat(answer.line()).isEmpty();
			socket.getOutputStream().write(new byte[] { (byte) 0x81, 2, '{', '}' });
			assertThat(answer.line()).isNotEqualTo("{the end}");
			assertThat(answer.line()).isEqualTo("{the end}");
		}
	}

	private GatewayServer.Open raw(String request) throws IOException {
		Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.server.server().port());
		socket.setSoTimeout(60_000);
		socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
		return new GatewayServer.Open(socket);
	}

	private Connection connection(String path) throws Exception {
		return connection(this.server, path);
	}

	private Connection connection(GatewayServer other, String path) throws Exception {
		return new Connection(other, path, (builder) -> builder);
	}

	/** A WebSocket of a client, and the messages that it has received. */
	private final class Connection implements WebSocket.Listener, AutoCloseable {

		private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		private final StringBuilder part = new StringBuilder();

		private final WebSocket socket;

		Connection(GatewayServer to, String path, UnaryOperator<WebSocket.Builder> with) throws Exception {
			URI uri = URI.create("ws://127.0.0.1:" + to.server().port() + path);
			this.socket = with.apply(WebSocketTests.this.client.newWebSocketBuilder())
				.buildAsync(uri, this)
				.get(60, TimeUnit.SECONDS);
		}

		/** Ignores failures, since the server may have closed the connection. */
		void send(String text) {
			this.socket.sendText(text, true)
				.orTimeout(60, TimeUnit.SECONDS)
				.exceptionally((failure) -> this.socket)
				.join();
		}

		String receive() throws InterruptedException {
			String text = this.received.poll(60, TimeUnit.SECONDS);
			return (text != null) ? text : "nothing";
		}

		@Override
		public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
			this.part.append(data);
			if (last) {
				this.received.add(this.part.toString());
				this.part.setLength(0);
			}
			from.request(1);
			return null;
		}

		@Override
		public @Nullable CompletionStage<?> onPong(WebSocket from, ByteBuffer message) {
			this.received.add("pong " + message.remaining());
			from.request(1);
			return null;
		}

		@Override
		public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
			this.received.add("closed " + status);
			return null;
		}

		@Override
		public void onError(WebSocket from, Throwable error) {
			this.received.add("closed");
		}

		@Override
		public void close() {
			this.socket.abort();
		}

	}

}
