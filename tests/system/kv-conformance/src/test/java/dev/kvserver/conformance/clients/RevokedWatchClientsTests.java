package dev.kvserver.conformance.clients;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvMirror;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.ChildProcess;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.WatchOption;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A user watches {@code a/} and the quiet {@code b/}. The history is compacted, so that
 * the second watcher could not resume, and the user loses the permission for the first.
 */
@Timeout(180)
class RevokedWatchClientsTests {

	private static final String DENIED = "etcdserver: permission denied";

	private static final ByteSequence ROOT = bytes("root");

	private static final ByteSequence ALICE = bytes("alice");

	private final AtomicLong nanos = new AtomicLong();

	@AutoClose
	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.port(PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build())
		.auth(AuthOptions.builder().bcryptCost(4).tokenTimeToLive(Duration.ofDays(1)).build())
		.clock(this.nanos::get)
		.build());

	/** What the listeners of the two prefixes are told. */
	private final BlockingQueue<String> denied = new LinkedBlockingQueue<>();

	private final BlockingQueue<String> quiet = new LinkedBlockingQueue<>();

	@BeforeEach
	void addUsers() throws Exception {
		this.server.listen();
		try (Client client = Client.builder().endpoints(url()).build()) {
			Auth auth = client.getAuthClient();
			for (ByteSequence name : List.of(ROOT, ALICE)) {
				auth.userAdd(name, name).get();
				auth.roleAdd(name).get();
				auth.userGrantRole(name, name).get();
			}
			for (ByteSequence prefix : List.of(bytes("a/"), bytes("b/"))) {
				auth.roleGrantPermission(ALICE, prefix, OptionsUtil.prefixEndOf(prefix), Permission.Type.READ).get();
			}
		}
	}

	@Test
	@Tag("real-etcd")
	void goClientKeepsTheOtherWatcherOfItsStream() throws Exception {
		enableAuthentication();
		try (ChildProcess watch = etcdctl("watch", "--interactive")) {
			watch.writeLine("watch --prefix a/");
			watch.writeLine("watch --prefix b/");
			awaitWatchers(2);
			assertThat(this.server.status().watches().streams()).isOne();

			compactAndRevoke(1);

			assertThat(watch.readUntil((line) -> line.equals("b/1") || line.contains("canceled")))
				.containsExactly("PUT", "b/1");
			watch.writeLine("watch --prefix a/");
			assertThat(watch.readUntil((line) -> line.contains("canceled"))).last().asString().contains(DENIED);
		}
	}

	@Test
	@Tag("more-clients")
	void goClientClosesTheChannel() throws Exception {
		enableAuthentication();
		try (ChildProcess watch = etcdctl("watch", "--prefix", "a/")) {
			awaitWatchers(1);
			compactAndRevoke(0);
			assertThat(watch.readUntil((line) -> true)).containsExactly("Error: watch is canceled by the server");
		}
	}

	@Test
	@Tag("more-clients")
	void goClientLogsInAndResumesAfterAuthenticationIsEnabled() throws Exception {
		try (ChildProcess watch = etcdctl("watch", "--prefix", "b/")) {
			awaitWatchers(1);
			enableAuthentication();
			for (int second = 0; second < 15; second++) {
				passASecond();
				put("b/" + second);
				watch.readUntil("b/" + second);
			}
		}
	}

	/** jetcd would repeat a watcher forever that is refused when it is created. */
	@Test
	@Tag("real-etcd")
	void jetcdReportsTheReasonAndGivesUp() throws Exception {
		enableAuthentication();
		try (Client client = jetcd(ALICE)) {
			watch(client, "a/", this.denied);
			watch(client, "b/", this.quiet);
			awaitWatchers(2);

			compactAndRevoke(1);

			assertThat(this.denied.take()).endsWith(DENIED);
			assertThat(this.denied.take()).isEqualTo("completed");
			assertThat(this.quiet.take()).isEqualTo("b/1");
		}
	}

	@Test
	@Tag("more-clients")
	void kvClientTellsListenersAndMirrors() throws Exception {
		enableAuthentication();
		try (GrpcKvStore store = GrpcKvStore.builder(List.of(url())).user("alice", "alice").build();
				KvClient client = KvClient.builder(store).build()) {
			List<KvWatch> ending = List.of(client.watch(KvWatchRequest.prefix("a/"), listener(this.denied)),
					KvMirror.open(client, "a/", listener(this.denied)));
			client.watch(KvWatchRequest.prefix("b/"), listener(this.quiet));
			ending.forEach((watch) -> watch.started().join());
			awaitWatchers(3);

			compactAndRevoke(1);

			assertThat(List.of(this.denied.take(), this.denied.take())).containsOnly(DENIED);
			assertThat(ending).noneMatch(KvWatch::isRunning);
			assertThat(this.quiet.take()).isEqualTo("b/1");
		}
	}

	@Test
	@Tag("more-clients")
	void gatewayReportsTheReasonAndContinues() throws Exception {
		enableAuthentication();
		HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
		String login = http
			.send(post("auth/authenticate", "{\"name\":\"alice\",\"password\":\"alice\"}").build(),
					HttpResponse.BodyHandlers.ofString())
			.body();
		String create = "{\"create_request\":{\"key\":\"%s\"}}";
		HttpRequest watch = post("watch", create.formatted(base64("a/1")) + create.formatted(base64("b/1")))
			.header("Authorization", login.replaceAll("(?s).*\"token\":\"([^\"]+)\".*", "$1"))
			.build();
		try (Stream<String> body = http.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
			Iterator<String> responses = body.filter((line) -> !line.contains("\"created\"")).iterator();
			awaitWatchers(2);

			compactAndRevoke(1);

			assertThat(responses.next()).contains("\"canceled\":true", DENIED);
			assertThat(responses.next()).contains(base64("b/1"));
		}
	}

	/** Ends with a put below each prefix, after the server has cancelled the watchers. */
	private void compactAndRevoke(int remainingWatchers) throws Exception {
		put("other");
		put("other");
		this.server.store().compact(CompactionRequest.newBuilder().setRevision(put("other")).build()).join();
		try (Client root = jetcd(ROOT)) {
			root.getAuthClient().roleRevokePermission(ALICE, bytes("a/"), bytes("a0")).get();
		}
		await("the end of the grace period").until(() -> {
			passASecond();
			return this.server.status().watches().watchers() <= remainingWatchers;
		});
		put("a/1");
		put("b/1");
	}

	/** The put wakes the thread of the watchers, which then sees the time. */
	private void passASecond() {
		this.nanos.addAndGet(Duration.ofSeconds(1).toNanos());
		put("other");
	}

	private void enableAuthentication() throws Exception {
		try (Client client = Client.builder().endpoints(url()).build()) {
			client.getAuthClient().authEnable().get();
		}
	}

	private void awaitWatchers(int count) {
		await(count + " watchers").until(() -> this.server.status().watches().watchers() == count);
	}

	private long put(String key) {
		PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
		return this.server.store().put(put).join().getHeader().getRevision();
	}

	private ChildProcess etcdctl(String... arguments) {
		String etcdctl = EtcdBinary.newestEtcdctl().orElseGet(EtcdBinary::etcdctl).path().toString();
		return CommandLine
			.start(Stream.concat(Stream.of(etcdctl, "--endpoints=" + url(), "--user=alice:alice"), Stream.of(arguments))
				.toList());
	}

	private Client jetcd(ByteSequence user) {
		return Client.builder().endpoints(url()).user(user).password(user).build();
	}

	private static void watch(Client client, String prefix, BlockingQueue<String> calls) {
		client.getWatchClient()
			.watch(bytes(prefix), WatchOption.builder().isPrefix(true).build(),
					(response) -> calls.add(response.getEvents().get(0).getKeyValue().getKey().toString(UTF_8)),
					(error) -> calls.add(error.getMessage()), () -> calls.add("completed"));
	}

	private static KvWatchListener listener(BlockingQueue<String> calls) {
		return new KvWatchListener() {

			@Override
			public void onEvents(List<KvEvent> events) {
				events.forEach((event) -> calls.add(event.key().toStringUtf8()));
			}

			@Override
			public long onCompacted(long compactRevision) {
				calls.add("compacted");
				return compactRevision;
			}

			@Override
			public void onFailed(RuntimeException cause) {
				calls.add(cause.getMessage());
			}

		};
	}

	private HttpRequest.Builder post(String path, String json) {
		return HttpRequest.newBuilder(URI.create(url() + "/v3/" + path))
			.POST(HttpRequest.BodyPublishers.ofString(json));
	}

	private String url() {
		return "http://127.0.0.1:" + this.server.port();
	}

	private static String base64(String text) {
		return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, UTF_8);
	}

}
