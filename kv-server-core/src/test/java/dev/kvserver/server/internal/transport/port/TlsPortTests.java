package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.tls.CapturedLog;
import dev.kvserver.server.tls.ServerTls;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsProvider;
import dev.kvserver.server.tls.TlsVersion;
import dev.kvserver.testing.Certificates;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.SecurityLevel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * gRPC and HTTP/1 on one port with TLS, with the provider of the JDK and with BoringSSL.
 */
@ExtendWith(PortLeakCheck.class)
class TlsPortTests {

	private static final String GET_VERSION = "GET /version HTTP/1.1\r\nHost: x\r\n\r\n";

	private static final String VERSION = "{\"etcdserver\":\"3.7.0\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}";

	private static final Certificates CERTIFICATES = new Certificates();

	private final TlsClient client = new TlsClient(CERTIFICATES.authority(), null);

	private OpenPort server = new OpenPort(UnaryOperator.identity());

	@AfterEach
	void close() {
		this.server.close();
	}

	private void start(UnaryOperator<TlsOptions.Builder> tls) {
		this.server.close();
		this.server = new OpenPort((options) -> options.tls(tls.apply(ServerTls.options(CERTIFICATES)).build()));
	}

	private static ServingStatus health(Channel channel) {
		return HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()).getStatus();
	}

	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	void callsOverTlsHaveItsAttributes(TlsProvider provider) throws Exception {
		start((tls) -> tls.provider(provider));
		Channel channel = this.server.channel(this.client);
		assertThat(health(channel)).isEqualTo(ServingStatus.SERVING);
		ClientCalls.asyncBidiStreamingCall(channel.newCall(TestServices.WATCH, CallOptions.DEFAULT),
				TestServices.ignoring());
		Attributes attributes = Objects.requireNonNull(this.server.services.attributes.poll(60, TimeUnit.SECONDS));
		SSLSession session = Objects.requireNonNull(attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
		assertThat(session.getProtocol()).isEqualTo("TLSv1.3");
		assertThat(this.server.services.securityLevels).containsExactly(SecurityLevel.PRIVACY_AND_INTEGRITY);
		assertThat(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)).isInstanceOf(InetSocketAddress.class);
	}

	@ParameterizedTest
	@MethodSource("offers")
	void theProtocolIsNegotiated(TlsProvider provider, List<String> offered, String agreed) throws IOException {
		start((tls) -> tls.provider(provider));
		SSLSocket socket = this.client.connect(this.server.port.port(), offered.toArray(new String[0]));
		assertThat(socket.getApplicationProtocol()).isEqualTo(agreed);
		try (RawConnection connection = new RawConnection(socket)) {
			if (agreed.equals("h2")) {
				RawHttp2 http2 = new RawHttp2(connection).call(1, "/test.Service/Echo");
				assertThat(http2.message(1, new byte[0], true).outcome(1).status()).startsWith("0");
			}
			else {
				assertThat(connection.send(GET_VERSION).readResponse().body()).isEqualTo(VERSION);
				assertThat(connection.sendByteByByte(GET_VERSION).readResponse().body()).isEqualTo(VERSION);
				String body = "x".repeat(200_000);
				connection.send("POST /length HTTP/1.1\r\nHost: x\r\nContent-Length: 200000\r\n\r\n").send(body);
				assertThat(connection.readResponse().body()).isEqualTo("200000");
			}
		}
	}

	static Stream<Arguments> offers() {
		return Stream.of(TlsProvider.values())
			.flatMap((provider) -> Stream.of(Arguments.of(provider, List.of("http/1.1", "h2"), "h2"),
					Arguments.of(provider, List.of("h2"), "h2"),
					Arguments.of(provider, List.of("http/1.1"), "http/1.1"),
					Arguments.of(provider, List.of("http/1.0"), ""), Arguments.of(provider, List.of(), "")));
	}

	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	void responsesEndWithACloseNotify(TlsProvider provider) throws IOException {
		start((tls) -> tls.provider(provider));
		for (String request : List.of("GET /version HTTP/1.0\r\n\r\n",
				"GET /version HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n",
				"POST /version HTTP/1.1\r\nHost: x\r\nContent-Length: 9999999\r\n\r\nabc")) {
			for (String version : List.of("TLSv1.2", "TLSv1.3")) {
				assertThat(this.client.askToTheEnd(this.server.port.port(), version, request))
					.as("%s over %s", request, version)
					.startsWith("HTTP/1.")
					.endsWith(TlsClient.END);
			}
		}
	}

	/** As in etcd, requests without the content type of gRPC are not calls. */
	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	void plainRequestsOverHttp2ReachTheSameEndpoints(TlsProvider provider) throws IOException {
		start((tls) -> tls.provider(provider));
		SSLSocket socket = this.client.connect(this.server.port.port(), "h2");
		assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
		try (RawHttp2 http2 = new RawHttp2(new RawConnection(socket))) {
			http2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 1, head("GET", "/version"));
			assertThat(http2.await(RawHttp2.DATA).payload().toStringUtf8()).isEqualTo(VERSION);
			http2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 3, head("POST", "/length"))
				.frame(RawHttp2.DATA, 0, 3, new byte[5_000])
				.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 3, new byte[6]);
			assertThat(http2.await(RawHttp2.DATA).payload().toStringUtf8()).isEmpty();
			assertThat(http2.await(RawHttp2.DATA).payload().toStringUtf8()).isEqualTo("5006");
			http2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 5, head("GET", "/nix"));
			assertThat(http2.outcome(5).headers()).containsEntry(":status", "404")
				.containsEntry("content-type", "text/plain; charset=utf-8");
			http2.call(7, "/test.Service/Echo");
			assertThat(http2.message(7, new byte[0], true).outcome(7).status()).startsWith("0");
		}
	}

	@Test
	void aClientThatWaitsWithItsBodyIsToldToContinueOverHttp2Too() throws IOException {
		start(UnaryOperator.identity());
		byte[] head = Bytes.concat(head("POST", "/length"), RawHttp2.headers("expect", "100-continue"));
		try (RawHttp2 http2 = new RawHttp2(new RawConnection(this.client.connect(this.server.port.port(), "h2")))) {
			http2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, head);
			assertThat(http2.decode(http2.await(RawHttp2.HEADERS))).containsEntry(":status", "100");
			http2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, new byte[6]);
			assertThat(http2.await(RawHttp2.DATA).payload().toStringUtf8()).isEqualTo("6");
		}
	}

	@Test
	void aMalformedHeadRequestGetsNoBodyOverHttp2() throws IOException {
		start(UnaryOperator.identity());
		try (RawHttp2 http2 = new RawHttp2(new RawConnection(this.client.connect(this.server.port.port(), "h2")))) {
			http2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 1, head("HEAD", "/%zz"));
			assertThat(http2.decode(http2.await(RawHttp2.HEADERS))).containsEntry(":status", "400");
			assertThat(http2.await(RawHttp2.DATA).payload().size()).isZero();
		}
	}

	@Test
	void aStreamThatHasEndedIsNotAskedForMoreOverHttp2() throws IOException {
		start(UnaryOperator.identity());
		List<String> events = new CopyOnWriteArrayList<>();
		this.server.later.complete(new KvHttpResponse(200, Map.of(), ByteString.EMPTY, new HttpStream() {

			@Override
			public void start(HttpSink sink) {
				sink.write(ByteString.copyFrom(new byte[200_000]));
				sink.end();
			}

			@Override
			public void ready() {
				events.add("ready");
			}

			@Override
			public void abandon() {
				events.add("abandon");
			}

		}));
		byte[] smallWindow = ByteBuffer.allocate(6).putShort(RawHttp2.INITIAL_WINDOW_SIZE).putInt(1_000).array();
		byte[] window = ByteBuffer.allocate(Integer.BYTES).putInt(200_000).array();
		try (RawHttp2 http2 = new RawHttp2(new RawConnection(this.client.connect(this.server.port.port(), "h2")))) {
			http2.frame(RawHttp2.SETTINGS, 0, 0, smallWindow)
				.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 1, head("GET", "/later"))
				.frame(RawHttp2.WINDOW_UPDATE, 0, 1, window);
			assertThat(http2.outcome(1).headers()).containsEntry(":status", "200");
			http2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 3, head("GET", "/version"));
			assertThat(http2.outcome(3).headers()).containsEntry(":status", "200");
			assertThat(events).isEmpty();
		}
	}

	private static byte[] head(String method, String path) {
		return RawHttp2.headers(":method", method, ":scheme", "https", ":path", path, ":authority", "localhost",
				"accept", "*/*");
	}

	@ParameterizedTest
	@CsvSource({ "https://localhost, 200", "https://evil.example, 403", "null, 403" })
	void webPagesOfOtherOriginsAreRefusedOverHttp2Too(String origin, String status) throws IOException {
		start(UnaryOperator.identity());
		byte[] said = RawHttp2.headers("origin", origin, "content-type", "text/plain");
		byte[] head = ByteString.copyFrom(head("POST", "/length")).concat(ByteString.copyFrom(said)).toByteArray();
		try (RawHttp2 http2 = new RawHttp2(new RawConnection(this.client.connect(this.server.port.port(), "h2")))) {
			http2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, head)
				.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, new byte[6]);
			assertThat(http2.outcome(1).headers()).containsEntry(":status", status);
		}
	}

	/** As in etcd, the certificate already proves the name. */
	@Test
	void hostNamesAreNotCheckedOverTlsButOriginsAre() throws IOException {
		this.server.close();
		this.server = new OpenPort(
				(options) -> options.tls(ServerTls.options(CERTIFICATES).allowPlaintext(true).build())
					.httpAccess(HttpAccess.of(List.of("http://a:1"), List.of("foo.com"))));
		String request = "GET /version HTTP/1.1\r\nHost: evil\r\nOrigin: ";
		try (RawConnection plain = this.server.connect();
				RawConnection tls = new RawConnection(this.client.connect(this.server.port.port()))) {
			assertThat(plain.send(request + "http://a:1\r\n\r\n").readResponse().status()).isEqualTo(421);
			RawConnection.Response known = tls.send(request + "http://a:1\r\n\r\n").readResponse();
			assertThat(known.body()).isEqualTo(VERSION);
			assertThat(known.header("Access-Control-Allow-Origin")).isEqualTo("http://a:1");
			RawConnection.Response unknown = tls.send(request + "http://b:1\r\n\r\n").readResponse();
			assertThat(unknown.status()).isEqualTo(403);
			assertThat(unknown.header("Access-Control-Allow-Origin")).isEmpty();
			assertThat(tls.send(request + "http://evil\r\n\r\n").readResponse().status()).isEqualTo(403);
			assertThat(tls.send(request + "https://evil\r\n\r\n").readResponse().status()).isEqualTo(200);
			assertThat(tls.send(request + "null\r\n\r\n").readResponse().status()).isEqualTo(403);
			assertThat(tls.send(request + "null\r\nSec-Fetch-Site: same-origin\r\n\r\n").readResponse().status())
				.isEqualTo(200);
			RawConnection.Response asked = tls
				.send("OPTIONS /v3/kv/put HTTP/1.1\r\nHost: evil\r\nOrigin: http://a:1\r\n\r\n")
				.readResponse();
			assertThat(asked.status()).isEqualTo(200);
			assertThat(asked.header("Access-Control-Allow-Methods")).contains("POST");
		}
	}

	@ParameterizedTest
	@CsvSource({ "TLS1_2, TLS1_2, TLSv1.2, TLSv1.3", "TLS1_3, , TLSv1.3, TLSv1.2", "TLS1_2, , TLSv1.2, TLSv1.1" })
	void versionsMayBePinned(TlsVersion min, TlsVersion max, String served, String refused) throws IOException {
		start((tls) -> tls.minVersion(min).maxVersion(max));
		SSLParameters parameters = this.client.parameters();
		parameters.setProtocols(new String[] { served });
		try (SSLSocket socket = this.client.connect(this.server.port.port(), parameters)) {
			assertThat(socket.getSession().getProtocol()).isEqualTo(served);
		}
		parameters.setProtocols(new String[] { refused });
		try (CapturedLog log = CapturedLog.ofRejections()) {
			assertThatExceptionOfType(IOException.class)
				.isThrownBy(() -> this.client.connect(this.server.port.port(), parameters).close());
			assertThat(log.messages()).hasSizeLessThanOrEqualTo(1);
		}
	}

	@ParameterizedTest
	@CsvSource({ "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305, TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
			"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
			"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384" })
	void ciphersMayBeChosenByEitherName(String name, String used) throws IOException {
		for (TlsProvider provider : TlsProvider.values()) {
			start((tls) -> tls.provider(provider).ciphers(List.of(name)));
			SSLParameters parameters = this.client.parameters();
			parameters.setProtocols(new String[] { "TLSv1.2" });
			try (SSLSocket socket = this.client.connect(this.server.port.port(), parameters)) {
				assertThat(socket.getSession().getCipherSuite()).isEqualTo(used);
			}
			parameters.setProtocols(new String[] { "TLSv1.3" });
			try (SSLSocket socket = this.client.connect(this.server.port.port(), parameters)) {
				assertThat(socket.getSession().getProtocol()).isEqualTo("TLSv1.3");
			}
		}
	}

	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	void plaintextMayBeServedBesideTls(TlsProvider provider) throws IOException {
		start((tls) -> tls.provider(provider).allowPlaintext(true));
		assertThat(health(this.server.channel())).isEqualTo(ServingStatus.SERVING);
		assertThat(health(this.server.channel(this.client))).isEqualTo(ServingStatus.SERVING);
		assertThat(this.client.ask(this.server.port.port())).isEqualTo(VERSION);
		try (RawConnection plain = this.server.connect()) {
			assertThat(plain.sendByteByByte(GET_VERSION).readResponse().body()).isEqualTo(VERSION);
		}
	}

	@Test
	void plaintextIsNotServedOtherwiseAndNotRepeatedInTheLog() throws IOException {
		start(UnaryOperator.identity());
		try (CapturedLog log = CapturedLog.ofRejections(); RawConnection plain = this.server.connect()) {
			plain.send("GET /version HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer secret-1\r\n\r\n");
			assertThat(plain.readToEnd()).doesNotContain("etcdserver");
			await("logged").until(() -> log.messages().size() == 1);
			assertThat(log.messages().get(0)).startsWith("rejected connection on client endpoint: remote-addr ")
				.endsWith(", error: first record does not look like a TLS handshake");
			assertThat(log.isPlain()).isTrue();
		}
		assertThat(this.client.ask(this.server.port.port())).isEqualTo(VERSION);
	}

	/** The client refuses the certificate. */
	@Test
	void aServerForAnotherHostOrOfAnotherAuthorityIsRefusedByClients() throws IOException {
		start(UnaryOperator.identity());
		try (CapturedLog log = CapturedLog.ofRejections()) {
			TlsClient unauthenticated = new TlsClient(new Certificates().authority(), null);
			assertThat(unauthenticated.ask(this.server.port.port())).isEmpty();
			await("logged").until(() -> log.messages().size() == 1);
			assertThat(log.messages().get(0))
				.startsWith("rejected connection on client endpoint: remote-addr /127.0.0.1:");
		}
	}

	@Test
	void aPortThatIsClosedEndsItsConnections() throws IOException {
		start(UnaryOperator.identity());
		try (RawConnection http = new RawConnection(this.client.connect(this.server.port.port()));
				RawConnection silent = this.server.connect()) {
			assertThat(http.send(GET_VERSION).readResponse().status()).isEqualTo(200);
			this.server.port.shutdown();
			assertThat(http.readToEnd()).isEmpty();
			this.server.port.close();
			assertThat(silent.readToEnd()).isEmpty();
		}
	}

}
