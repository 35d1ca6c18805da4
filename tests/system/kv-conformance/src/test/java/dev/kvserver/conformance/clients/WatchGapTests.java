package dev.kvserver.conformance.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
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
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Watchers that replay 100 puts get each of them once and in order. The servers are a
 * member, a forwarding replica and Spring's gRPC server, each with a heap of 256 MB.
 */
@Tag("real-etcd")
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
		putKeys(url(this.spring));
		putKeys(url(this.member));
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
		List<List<String>> received = new ArrayList<>();
		WatchOption option = WatchOption.builder().isPrefix(true).withRevision(1).build();
		try (Client client = Client.builder().endpoints(url(server)).build()) {
			for (int i = 0; i < 100; i++) {
				List<String> keys = new CopyOnWriteArrayList<>();
				received.add(keys);
				client.getWatchClient()
					.watch(ByteSequence.from(PREFIX, UTF_8), option, (response) -> response.getEvents()
						.forEach((event) -> keys.add(event.getKeyValue().getKey().toString(UTF_8))));
			}
			await("the last key").until(() -> received.stream().allMatch((keys) -> keys.contains(LAST)));
			assertThat(received).filteredOn((keys) -> !keys.equals(KEYS)).as("watchers with a gap").isEmpty();
		}
	}

	@ParameterizedTest(autoCloseArguments = false)
	@MethodSource("servers")
	void goClientSkipsNothingAfterALostConnection(ServerUnderTest server) throws Exception {
		String etcdctl = EtcdBinary.newestEtcdctl().orElseGet(EtcdBinary::etcdctl).path().toString();
		try (BreakingProxy proxy = breakInFirstEvents(server);
				CommandLine.Running watch = CommandLine
					.start(List.of(etcdctl, "--endpoints=" + proxy.url(), "watch", "--rev=1", "--prefix", PREFIX))) {
			assertThat(watch.readUntil(LAST)).filteredOn((line) -> line.startsWith(PREFIX)).isEqualTo(KEYS);
		}
	}

	@ParameterizedTest(autoCloseArguments = false)
	@MethodSource("servers")
	void kvClientSkipsNothingAfterALostConnection(ServerUnderTest server) throws Exception {
		List<String> keys = new CopyOnWriteArrayList<>();
		try (BreakingProxy proxy = breakInFirstEvents(server);
				GrpcKvStore store = GrpcKvStore.builder(List.of(proxy.url())).build();
				KvClient client = KvClient.builder(store).build()) {
			client.watch(KvWatchRequest.prefix(PREFIX).fromRevision(1),
					(events) -> events.forEach((event) -> keys.add(event.entry().key().toStringUtf8())));
			await("the last key").until(() -> keys.contains(LAST));
			assertThat(keys).isEqualTo(KEYS);
		}
	}

	private static BreakingProxy breakInFirstEvents(ServerUnderTest server) throws Exception {
		return new BreakingProxy(server.host(), server.port(), 5L * VALUE_BYTES);
	}

	private static String url(ServerUnderTest server) {
		return "http://" + server.host() + ":" + server.port();
	}

	private static void putKeys(String url) throws Exception {
		ByteSequence value = ByteSequence.from("v".repeat(VALUE_BYTES), UTF_8);
		try (Client client = Client.builder().endpoints(url).build()) {
			for (String key : KEYS) {
				client.getKVClient().put(ByteSequence.from(key, UTF_8), value).get();
			}
		}
	}

}
