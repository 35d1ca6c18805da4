package dev.kvserver.conformance.clients;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

import com.google.protobuf.util.JsonFormat;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.WatchOption;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.testing.TcpProxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Watchers get the deletion of 20 MB with its previous values from a member and from a
 * forwarding replica. Each has a heap of 256 MB.
 */
@Tag("more-clients")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WholeRevisionTests {

	private static final int KEYS = 200;

	private static final int VALUE_BYTES = 100_000;

	private static final ByteSequence PREFIX = ByteSequence.from("a", UTF_8);

	private final ProcessCluster<CommandProcess> cluster = ProcessCluster.ofCommand(2,
			List.of("--autopilot", "--cluster-size=1"));

	private final CommandProcess member = this.cluster.member(0).withHeap("256m");

	private final CommandProcess forwarder = this.cluster.member(1).withHeap("256m");

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private long revision;

	@BeforeAll
	@Timeout(300)
	void putAndDelete() throws Exception {
		this.cluster.startAll();
		try (Client client = Client.builder().endpoints("http://" + this.member.name()).build()) {
			for (int i = 0; i < KEYS; i++) {
				client.getKVClient()
					.put(ByteSequence.from("a" + i, UTF_8), ByteSequence.from(new byte[VALUE_BYTES]))
					.get();
			}
			this.revision = client.getKVClient()
				.delete(PREFIX, DeleteOption.builder().isPrefix(true).build())
				.get()
				.getHeader()
				.getRevision();
		}
	}

	@AfterAll
	void stop() {
		this.cluster.close();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void jetcdLosesNothingWithItsConnection(int replica) throws Exception {
		BlockingQueue<Integer> counts = new LinkedBlockingQueue<>();
		BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
		WatchOption option = WatchOption.builder().isPrefix(true).withPrevKV(true).withRevision(this.revision).build();
		TcpProxy proxy = new TcpProxy(new InetSocketAddress(this.cluster.member(replica - 1).host(), 2379));
		proxy.cutNextConnectionAfter(9_000_000);
		try (proxy;
				Client client = Client.builder()
					.endpoints("http://127.0.0.1:" + proxy.port())
					.maxInboundMessageSize(1 << 30)
					.build()) {
			client.getWatchClient()
				.watch(PREFIX, option, (response) -> counts.add(response.getEvents().size()), errors::add);
			assertThat(counts.take()).isEqualTo(KEYS);
			assertThat(errors).as("the break").isNotEmpty();
		}
	}

	@Test
	void gatewayOfTheForwarderSendsOneLine() throws Exception {
		HttpRequest watch = HttpRequest.newBuilder(URI.create("http://" + this.forwarder.name() + "/v3/watch"))
			.POST(BodyPublishers.ofString(request()))
			.build();
		try (Stream<String> lines = this.http.send(watch, BodyHandlers.ofLines()).body()) {
			assertWhole(lines.skip(1).findFirst().orElseThrow());
		}
	}

	@Test
	void webSocketGetsOneMessage() throws Exception {
		BlockingQueue<String> messages = new LinkedBlockingQueue<>();
		StringBuilder message = new StringBuilder();
		WebSocket.Listener listener = new WebSocket.Listener() {
			@Override
			public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
				message.append(text);
				if (last) {
					messages.add(message.toString());
					message.setLength(0);
				}
				return WebSocket.Listener.super.onText(socket, text, last);
			}
		};
		WebSocket socket = this.http.newWebSocketBuilder()
			.buildAsync(URI.create("ws://" + this.member.name() + "/v3/watch"), listener)
			.get();
		socket.sendText(request(), true).get();
		assertThat(messages.take()).contains("created");
		assertWhole(messages.take());
		socket.abort();
	}

	private String request() {
		return """
				{"create_request":{"key":"YQ==","range_end":"Yg==","prev_kv":true,"start_revision":%s}}"""
			.formatted(this.revision);
	}

	private static void assertWhole(String json) throws IOException {
		WatchResponse.Builder response = WatchResponse.newBuilder();
		JsonFormat.parser().merge(json.substring("{\"result\":".length(), json.length() - 1), response);
		assertThat(response.getFragment()).isFalse();
		assertThat(response.getEventsList()).map((event) -> event.getPrevKv().getValue().size())
			.hasSize(KEYS)
			.containsOnly(VALUE_BYTES);
	}

}
