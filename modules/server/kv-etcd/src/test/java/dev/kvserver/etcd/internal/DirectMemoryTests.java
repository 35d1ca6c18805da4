package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Servers and clients with 10 MB of direct memory, which is what an image of Spring
 * Boot's buildpacks has.
 */
@Timeout(value = 180, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("more-integration")
class DirectMemoryTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	/** Together, these values are larger than the direct memory. */
	private static final List<ByteString> VALUES = IntStream.range(0, 12).mapToObj(DirectMemoryTests::value).toList();

	private final List<ChildProcess> processes = new ArrayList<>();

	private final int port = Ports.reserve();

	@TempDir
	private Path directory;

	@AfterEach
	void kill() {
		this.processes.forEach(ChildProcess::close);
	}

	@Test
	void largeValuesAreStoredSentToSlowReadersAndRecovered() throws Exception {
		int tlsPort = Ports.reserve();
		String[] flags = { "--listen-client-urls=" + url(this.port) + ",https://127.0.0.1:" + tlsPort, "--auto-tls",
				"--listen-peer-urls=" + url(0) };
		startServer("a", flags);
		awaitReady("a");
		runClient();

		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
		try (Socket plain = requestAll(SocketFactory.getDefault(), this.port);
				Socket secure = requestAll(tls.getSocketFactory(), tlsPort)) {
			List<InputStream> responses = List.of(plain.getInputStream(), secure.getInputStream());
			for (InputStream response : responses) {
				assertThat(response.readNBytes(12)).asString(StandardCharsets.US_ASCII).isEqualTo("HTTP/1.0 200");
			}
			assertThat(readAll(this.port).equals(VALUES)).as("read while other responses wait").isTrue();
			for (InputStream response : responses) {
				assertThat(new String(response.readAllBytes(), StandardCharsets.US_ASCII).endsWith("\"count\":\"12\"}"))
					.as("complete response")
					.isTrue();
			}
		}

		kill();
		startServer("a", flags);
		assertThat(readAll(this.port).equals(VALUES)).as("read after a crash").isTrue();
	}

	@Test
	void largeValuesAreReplicatedAndForwarded() throws Exception {
		Map<String, String> peerUrls = Map.of("a", url(Ports.reserve()), "b", url(Ports.reserve()), "c",
				url(Ports.reserve()));
		String members = "a=" + peerUrls.get("a") + ",b=" + peerUrls.get("b");
		for (String name : peerUrls.keySet()) {
			String peerUrl = peerUrls.get(name);
			startServer(name, "--autopilot", "--cluster-size=2", "--initial-cluster=" + members,
					"--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl,
					"--listen-client-urls=" + url(name.equals("c") ? this.port : 0));
		}
		for (String name : peerUrls.keySet()) {
			awaitReady(name);
		}
		runClient();
	}

	private static Socket requestAll(SocketFactory sockets, int port) throws IOException {
		Socket socket = sockets.createSocket();
		socket.setReceiveBufferSize(64 << 10);
		socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
		String body = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
		socket.getOutputStream()
			.write(("POST /v3/kv/range HTTP/1.0\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n\r\n"
					+ body)
				.getBytes(StandardCharsets.US_ASCII));
		return socket;
	}

	private void startServer(String name, String... flags) throws IOException {
		List<String> arguments = new ArrayList<>(List.of(flags));
		arguments.addAll(List.of("--name=" + name, "--data-dir=" + this.directory.resolve(name),
				"--advertise-client-urls=" + url(this.port)));
		launch(name, Main.class, arguments);
	}

	private void awaitReady(String name) {
		await().untilAsserted(() -> assertThat(log(name)).content().contains("ready to serve client requests"));
	}

	private void runClient() throws IOException, InterruptedException {
		int code = launch("client", Client.class, List.of(Integer.toString(this.port))).awaitExit();
		assertThat(code).as(Files.readString(log("client"))).isZero();
	}

	private ChildProcess launch(String name, Class<?> main, List<String> arguments) throws IOException {
		ChildProcess process = ChildProcess
			.java(main, "-Xmx2g", "-XX:MaxDirectMemorySize=10M", "-XX:ActiveProcessorCount=16", "-XX:+UseSerialGC",
					"-XX:TieredStopAtLevel=1")
			.arguments(arguments)
			.logTo(log(name))
			.start();
		this.processes.add(process);
		return process;
	}

	private Path log(String name) {
		return this.directory.resolve(name + ".log");
	}

	private static String url(int port) {
		return "http://127.0.0.1:" + port;
	}

	private static ByteString value(int seed) {
		byte[] bytes = new byte[1_400_000];
		new SplittableRandom(seed).nextBytes(bytes);
		return ByteString.copyFrom(bytes);
	}

	private static GrpcKvStore connect(int port) {
		return GrpcKvStore.builder(List.of(url(port))).requestTimeout(TIMEOUT).build();
	}

	private static List<ByteString> readAll(int port) {
		try (GrpcKvStore store = connect(port)) {
			ByteString all = ByteString.copyFrom(new byte[1]);
			return KvStore.await(store.range(RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build()), TIMEOUT)
				.getKvsList()
				.stream()
				.map(KeyValue::getValue)
				.toList();
		}
	}

	/** Writes all values at once, and reads them with one request. */
	static final class Client {

		private Client() {
		}

		public static void main(String[] arguments) {
			int port = Integer.parseInt(arguments[0]);
			try (GrpcKvStore store = connect(port)) {
				IntStream.range(0, VALUES.size())
					.mapToObj((i) -> store.put(PutRequest.newBuilder()
						.setKey(ByteString.copyFromUtf8("key%02d".formatted(i)))
						.setValue(VALUES.get(i))
						.build()))
					.toList()
					.forEach((put) -> KvStore.await(put, TIMEOUT));
			}
			assertThat(readAll(port).equals(VALUES)).as("the values that were written").isTrue();
		}

	}

}
