package dev.kvserver.conformance.clients;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.SampleAppProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.TcpProxy;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Watchers that replay 100 puts get each of them once and in order, however their streams
 * end. The servers are a member, a forwarding replica and Spring's gRPC server, each with
 * a heap of 256 MB.
 */
@Tag("more-clients")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WatchGapTests {

	private static final String PREFIX = "gap/";

	private static final List<String> KEYS = Stream.iterate(0, (i) -> i + 1).limit(100).map((i) -> PREFIX + i).toList();

	private static final String LAST = KEYS.get(KEYS.size() - 1);

	private static final int VALUE_BYTES = 10_000;

	private final ProcessCluster<CommandProcess> cluster = ProcessCluster.ofCommand(2,
			List.of("--autopilot", "--cluster-size=1"));

	private final CommandProcess member = this.cluster.member(0).withHeap("256m");

	private final CommandProcess forwarder = this.cluster.member(1).withHeap("256m");

	private final SampleAppProcess spring = SampleAppProcess.onSpringsServer(Duration.ofMinutes(10)).withHeap("256m");

	@BeforeAll
	@Timeout(300)
	void start() throws Exception {
		this.spring.start();
		this.cluster.startAll();
		putKeys(url(this.spring), VALUE_BYTES);
		putKeys(url(this.member), VALUE_BYTES);
	}

	@AfterAll
	void stop() {
		this.cluster.close();
		this.spring.close();
	}

	List<ServerUnderTest> servers() {
		return List.of(this.member, this.forwarder, this.spring);
	}

	@ParameterizedTest(autoCloseArguments = false)
	@MethodSource("servers")
	void manyWatchersOfJetcdSkipNothing(ServerUnderTest server) {
		try (Watchers watchers = new Watchers(url(server), 100)) {
			watchers.readAll();
		}
	}

	@ParameterizedTest(autoCloseArguments = false)
	@MethodSource("servers")
	void jetcdSkipsNothingAfterALostConnection(ServerUnderTest server) throws Exception {
		try (TcpProxy proxy = breakInFirstEvents(server); Watchers watchers = new Watchers(url(proxy), 1)) {
			watchers.readAll();
			assertThat(watchers.errors).isNotEmpty();
		}
	}

	@ParameterizedTest(autoCloseArguments = false)
	@MethodSource("servers")
	void goClientSkipsNothingAfterALostConnection(ServerUnderTest server) throws Exception {
		String etcdctl = EtcdBinary.newestEtcdctl().orElseGet(EtcdBinary::etcdctl).path().toString();
		try (TcpProxy proxy = breakInFirstEvents(server);
				ChildProcess watch = CommandLine
					.start(List.of(etcdctl, "--endpoints=" + url(proxy), "watch", "--rev=1", "--prefix", PREFIX))) {
			assertThat(watch.readUntil(LAST)).filteredOn((line) -> line.startsWith(PREFIX)).isEqualTo(KEYS);
		}
	}

	@ParameterizedTest(autoCloseArguments = false)
	@MethodSource("servers")
	void kvClientSkipsNothingAfterALostConnection(ServerUnderTest server) throws Exception {
		List<String> keys = new CopyOnWriteArrayList<>();
		try (TcpProxy proxy = breakInFirstEvents(server);
				GrpcKvStore store = GrpcKvStore.builder(List.of(url(proxy))).build();
				KvClient client = KvClient.builder(store).build()) {
			client.watch(KvWatchRequest.prefix(PREFIX).fromRevision(1),
					(events) -> events.forEach((event) -> keys.add(event.entry().key().toStringUtf8())));
			await("the last key").until(() -> keys.contains(LAST));
			assertThat(keys).isEqualTo(KEYS);
		}
	}

	@Test
	@SuppressWarnings("try") // the first server is closed early
	void jetcdSkipsNothingAfterAShutdown(@TempDir Path directory) throws Exception {
		KvServer first = listen(KvServerOptions.builder().dataDirectory(directory), 0);
		int port = first.port();
		try (first; Watchers watchers = watchLargeValues(first, 1)) {
			await("the created response").untilTrue(watchers.created);
			first.close();
			KvServer second = listen(KvServerOptions.builder().dataDirectory(directory), port);
			try (second) {
				watchers.readAll();
				assertThat(watchers.errors).isNotEmpty();
			}
		}
	}

	@Test
	void jetcdSkipsNothingAfterAnEviction() throws Exception {
		try (KvServer server = listen(KvServerOptions.builder(), 0); Watchers watchers = watchLargeValues(server, 10)) {
			await("all streams").until(() -> server.status().watches().streams() == 10);
			await("two evictions").until(() -> server.status().watches().streams() < 9);
			watchers.readAll();
			assertThat(watchers.errors).isNotEmpty();
		}
	}

	private static KvServer listen(KvServerOptions.Builder options, int port) {
		List<InetSocketAddress> addresses = List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
		options.port(PortOptions.builder().addresses(addresses).maxBufferedBytes(4 << 20).build());
		KvServer server = KvServer.open(options.build());
		server.listen();
		return server;
	}

	/** The first response with events does not fit into the window of its stream. */
	private static Watchers watchLargeValues(KvServer server, int count) throws Exception {
		String url = "http://127.0.0.1:" + server.port();
		putKeys(url, 10 * VALUE_BYTES);
		return new Watchers(url, count);
	}

	private static TcpProxy breakInFirstEvents(ServerUnderTest server) {
		TcpProxy proxy = new TcpProxy(new InetSocketAddress(server.host(), server.port()));
		proxy.cutNextConnectionAfter(5L * VALUE_BYTES);
		return proxy;
	}

	private static String url(TcpProxy proxy) {
		return "http://127.0.0.1:" + proxy.port();
	}

	private static String url(ServerUnderTest server) {
		return "http://" + server.host() + ":" + server.port();
	}

	private static void putKeys(String url, int valueBytes) throws Exception {
		ByteSequence value = ByteSequence.from("v".repeat(valueBytes), UTF_8);
		try (Client client = Client.builder().endpoints(url).build()) {
			for (String key : KEYS) {
				client.getKVClient().put(ByteSequence.from(key, UTF_8), value).get();
			}
		}
	}

	/** Watchers of one jetcd client, which read no event before {@link #readAll()}. */
	private static final class Watchers implements ClientInterceptor, AutoCloseable {

		private final List<List<String>> received = new ArrayList<>();

		private final List<Throwable> errors = new CopyOnWriteArrayList<>();

		private final AtomicBoolean created = new AtomicBoolean();

		private final CompletableFuture<Void> reading = new CompletableFuture<>();

		private final Client client;

		Watchers(String url, int count) {
			this.client = Client.builder().endpoints(url).interceptor(this).build();
			WatchOption option = WatchOption.builder().isPrefix(true).withRevision(1).withCreateNotify(true).build();
			for (int i = 0; i < count; i++) {
				List<String> keys = new CopyOnWriteArrayList<>();
				this.received.add(keys);
				this.client.getWatchClient().watch(ByteSequence.from(PREFIX, UTF_8), option, (response) -> {
					this.created.set(true);
					response.getEvents().forEach((event) -> keys.add(event.getKeyValue().getKey().toString(UTF_8)));
				}, this.errors::add);
			}
		}

		void readAll() {
			this.reading.complete(null);
			await("the last key").until(() -> this.received.stream().allMatch((keys) -> keys.contains(LAST)));
			assertThat(this.received).filteredOn((keys) -> !keys.equals(KEYS)).as("watchers with a gap").isEmpty();
		}

		@Override
		public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
			AtomicBoolean first = new AtomicBoolean(true);
			return new SimpleForwardingClientCall<>(next.newCall(method, options)) {

				@Override
				public void request(int count) {
					if (first.getAndSet(false)) {
						super.request(count);
					}
					else {
						var unused = Watchers.this.reading.thenRun(() -> super.request(count));
					}
				}

			};
		}

		@Override
		public void close() {
			this.client.close();
		}

	}

}
