package dev.kvserver.conformance.attack;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import javax.net.ssl.SSLContext;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Ports;
import dev.kvserver.v2.internal.KvV2Api;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Healthy clients wait for memory, and are not evicted. 48 clients write 1.5 MB each at
 * the same time, which is several times what the server may keep for them. The servers
 * have the memory of an application with a heap of 256 MB.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@Tag("more-integration")
class ParallelImportTests {

	private static final int CLIENTS = 48;

	private static final long MEMORY_BYTES = 128 << 20;

	private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);

	private final List<AutoCloseable> started = new ArrayList<>();

	private final TxnRequest txn = transaction();

	@SuppressWarnings("NullAway.Init")
	private KvServer single;

	@SuppressWarnings("NullAway.Init")
	private KvServer withUsers;

	private String token = "";

	@SuppressWarnings("NullAway.Init")
	private List<KvServer> members;

	private static TxnRequest transaction() {
		TxnRequest.Builder txn = TxnRequest.newBuilder();
		for (int i = 0; i < 100; i++) {
			txn.addSuccess(SmallHeapTests.put("key/" + i, ByteString.copyFrom(new byte[15_000])));
		}
		return txn.build();
	}

	@BeforeAll
	void start(@TempDir Path directory) {
		this.single = start(KvServerOptions.builder().dataDirectory(directory.resolve("single")));
		String network = Ports.reserveNetwork();
		Map<String, List<String>> urls = Map.of("1", List.of("http://" + network + "1:2380"), "2",
				List.of("http://" + network + "2:2380"));
		this.members = urls.keySet().stream().map((name) -> {
			PortOptions port = PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(network + name, 2380)))
				.build();
			PeerOptions peers = PeerOptions.builder(urls).electionTimeout(Duration.ofSeconds(4)).build();
			return start(KvServerOptions.builder()
				.name(name)
				.dataDirectory(directory.resolve(name))
				.cluster(ClusterOptions.builder()
					.peerUrls(urls.getOrDefault(name, List.of()))
					.port(port)
					.peers(peers)
					.build()));
		}).toList();
		await("a leader").until(() -> this.members.stream().allMatch((each) -> each.health().reason().isEmpty()));
		this.withUsers = start(KvServerOptions.builder().dataDirectory(directory.resolve("users")));
		try (Connection connection = new Connection(this.withUsers.port())) {
			AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(connection.channel());
			AttackedServer.addRoot(auth);
			this.token = AttackedServer.enableAuthentication(auth);
		}
	}

	private KvServer start(KvServerOptions.Builder options) {
		KvServer server = KvServer.open(options.memoryBytes(MEMORY_BYTES)
			.port(PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
				.tls(TlsOptions.builder(new SelfSigned(null, Set.of("localhost"))).allowPlaintext(true).build())
				.build())
			.build());
		KvV2Api v2 = KvV2Api.start(server, KvV2Api.DEFAULT_PREFIX);
		this.started.addAll(List.of(v2, server));
		ServerInternals.of(server).setHttpModules(new HttpModules(new KvConsole(false).webUi(), List.of(v2)));
		server.listen();
		return server;
	}

	@AfterAll
	void close() throws Exception {
		this.threads.shutdownNow();
		for (AutoCloseable each : this.started) {
			each.close();
		}
	}

	@ParameterizedTest
	@EnumSource
	void onASingleServer(Protocol protocol) throws Exception {
		importInParallel(this.single, protocol, "");
	}

	/** Each request is the first one of its connection. */
	@ParameterizedTest
	@EnumSource(names = { "GRPC", "HTTP_1", "WEB_SOCKET" })
	void withAuthentication(Protocol protocol) throws Exception {
		importInParallel(this.withUsers, protocol, this.token);
	}

	@ParameterizedTest
	@EnumSource
	void throughAFollower(Protocol protocol) throws Exception {
		importInParallel(this.members.stream()
			.filter((each) -> each.status().leaderId() != each.status().memberId())
			.findAny()
			.orElseThrow(), protocol, "");
	}

	@Test
	void largeMessagesOfWebSocketsWaitForEachOther() throws Exception {
		String watch = "{\"create_request\":{\"key\":\"YQ==\"" + " ".repeat(1 << 20) + "}}";
		Callable<String> client = () -> webSocket("ws://localhost:" + this.single.port() + "/v3/watch", watch, 5, "");

		for (Future<String> responses : this.threads.invokeAll(Collections.nCopies(16, client))) {
			assertThat(responses.get()).contains("\"watch_id\":\"4\"");
		}
	}

	private void importInParallel(KvServer server, Protocol protocol, String token) throws Exception {
		String json = JsonFormat.printer().omittingInsignificantWhitespace().print(this.txn);
		String address = "://localhost:" + server.port();
		Callable<String> client = switch (protocol) {
			case GRPC -> () -> grpc(new Connection(server.port()).with(token));
			case GRPC_WITH_TLS -> () -> grpc(Connection.overTls(server.port()));
			case HTTP_1 ->
				() -> http("POST", "http" + address + "/v3/kv/txn", json, HttpClient.Version.HTTP_1_1, token);
			case HTTP_2 -> () -> http("POST", "https" + address + "/v3/kv/txn", json, HttpClient.Version.HTTP_2, token);
			case WEB_SOCKET -> () -> webSocket("ws" + address + "/v3/kv/txn", json, 1, token);
			case CONSOLE ->
				() -> http("POST", "http" + address + "/console/api/kv/txn", json, HttpClient.Version.HTTP_1_1, token);
			case V2 -> () -> http("PUT", "http" + address + "/v2/keys/a?noValueOnSuccess=true",
					"value=" + "x".repeat(1_400_000), HttpClient.Version.HTTP_1_1, token);
		};
		for (Future<String> response : this.threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
			assertThat(response.get()).containsPattern("succeeded\"?: ?true|\"action\":\"set\"");
		}
		server.store()
			.compact(CompactionRequest.newBuilder().setRevision(server.status().revision()).setPhysical(true).build())
			.get();
	}

	private String grpc(Connection connection) {
		try (connection) {
			return KVGrpc.newBlockingStub(connection.channelWithToken()).txn(this.txn).toString();
		}
	}

	private static String http(String method, String url, String body, HttpClient.Version version, String token)
			throws Exception {
		HttpRequest request = HttpRequest.newBuilder(URI.create(url))
			.version(version)
			.header(token.isEmpty() ? "Unused" : "Authorization", token)
			.header("Content-Type", body.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded")
			.method(method, HttpRequest.BodyPublishers.ofString(body))
			.build();
		return newClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
	}

	/** Sends a message repeatedly without waiting, and returns all responses. */
	private static String webSocket(String url, String json, int count, String token) throws Exception {
		CompletableFuture<String> response = new CompletableFuture<>();
		WebSocket.Builder upgrade = newClient().newWebSocketBuilder();
		if (!token.isEmpty()) {
			upgrade.header("Cookie", "token=" + token);
		}
		WebSocket socket = upgrade.buildAsync(URI.create(url), new WebSocket.Listener() {

			private final StringBuilder text = new StringBuilder();

			private int received;

			@Override
			public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
				this.text.append(part);
				if (last && ++this.received == count) {
					response.complete(this.text.toString());
				}
				from.request(1);
				return null;
			}

			@Override
			public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
				response.complete(this.text.toString());
				return null;
			}

			@Override
			public void onError(WebSocket from, Throwable failure) {
				response.completeExceptionally(failure);
			}

		}).get();
		try {
			for (int i = 0; i < count; i++) {
				socket.sendText(json, true).get();
			}
			return response.get();
		}
		finally {
			socket.abort();
		}
	}

	/** Each client has its own connection. */
	private static HttpClient newClient() throws GeneralSecurityException {
		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
		return HttpClient.newBuilder().sslContext(tls).build();
	}

	enum Protocol {

		GRPC, GRPC_WITH_TLS, HTTP_1, HTTP_2, WEB_SOCKET, CONSOLE, V2

	}

}
