package dev.kvserver.conformance.clients;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.testing.Ports;
import io.grpc.TlsChannelCredentials;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * {@code kv-client} with a real etcd. Its features must not depend on the behavior of
 * this server.
 */
@Tag("real-etcd")
@Timeout(180)
class KvClientCasesTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final Duration SOON = Duration.ofMillis(10);

	private final EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.reference());

	private final Notifications notifications = new Notifications();

	@AfterEach
	void stop() {
		this.etcd.close();
	}

	private static KvClient client(String endpoint, String namespace, UnaryOperator<GrpcKvStoreBuilder> settings) {
		GrpcKvStore store = settings
			.apply(GrpcKvStore.builder(List.of(endpoint)).requestTimeout(TIMEOUT).retry(5, SOON, SOON.multipliedBy(10)))
			.build();
		return KvClient.builder(store)
			.namespace(namespace)
			.requestTimeout(TIMEOUT)
			.backoff(SOON, SOON.multipliedBy(10))
			.onClose(store::close)
			.build();
	}

	private static KvClient client(ServerUnderTest server) {
		return client("127.0.0.1:" + server.port(), "", (settings) -> settings);
	}

	private static void awaitStart(KvWatch watch) throws Exception {
		watch.started().get(30, TimeUnit.SECONDS);
	}

	@Test
	void everyOperationAnswersAsWithOurServer() {
		try (ServerUnderTest ours = Candidates.start(false)) {
			for (String namespace : List.of("", "app/")) {
				List<Object> left = operations(this.etcd, namespace);
				assertThat(operations(ours, namespace)).isEqualTo(left);
				assertThat(left).hasSize(19);
			}
		}
	}

	private static List<Object> operations(ServerUnderTest server, String namespace) {
		List<Object> answers = new ArrayList<>();
		try (KvClient client = client("127.0.0.1:" + server.port(), namespace, (settings) -> settings)) {
			answers.add(client.get("a") == null);
			long first = client.put("a", "1");
			answers.add(first);
			answers.add(requireNonNull(client.get("a")));
			answers.add(client.putIfAbsent("a", utf8("2")));
			answers.add(client.putIfAbsent("b", utf8("2")));
			answers.add(client.compareAndSet("a", first, utf8("3")));
			answers.add(client.compareAndSet("a", first, utf8("4")));
			answers.add(client.compareAndSet("c", 0, utf8("5")));
			answers.add(client.compareAndSet("c", 0, utf8("6")));
			answers.add(client.getAll(""));
			for (int i = 0; i < 1_200; i++) {
				client.putAsync("many/" + i, utf8("x".repeat(i))).join();
			}
			answers.add(client.getAll("many/"));
			answers.add(client.delete("a"));
			answers.add(client.delete("a"));
			answers.add(client.deleteAll("many/"));
			answers.add(client.deleteAll("many/"));
			answers.add(client.getAll(""));
			answers.add(failure(() -> client.put("", "1")));
			answers.add(failure(() -> client.store().compact(compaction(1_000_000)).join()));
			answers.add(client.deleteAll(""));
		}
		return answers;
	}

	private static String failure(Runnable call) {
		try {
			call.run();
			return "none";
		}
		catch (RuntimeException ex) {
			return String.valueOf(((ex.getCause() != null) ? ex.getCause() : ex).getMessage());
		}
	}

	@Test
	void watchContinuesAfterRestartsAndCompactions() throws Exception {
		try (KvClient client = client(this.etcd)) {
			KvWatch watch = client.watch(KvWatchRequest.prefix("p/"), this.notifications);
			awaitStart(watch);
			client.put("p/a", "1");
			this.etcd.kill();
			this.etcd.start();
			client.put("p/a", "2");
			assertThat(this.notifications.values(2)).containsExactly("1", "2");
			int port = this.etcd.port();
			this.etcd.kill();
			// On another port, to which the watch does not connect.
			this.etcd.startAt(Ports.reserve());
			assertThat(this.etcd.port()).isNotEqualTo(port);
			long compacted;
			try (KvClient other = client(this.etcd)) {
				other.put("p/a", "3");
				compacted = other.put("p/a", "4");
				other.put("p/a", "5");
				other.store().compact(compaction(compacted)).get(30, TimeUnit.SECONDS);
			}
			this.etcd.kill();
			this.etcd.startAt(port);
			assertThat(Notifications.next(this.notifications.compactions)).isEqualTo(compacted);
			client.put("p/a", "6");
			assertThat(this.notifications.values(3)).containsExactly("4", "5", "6");
			assertThat(watch.isRunning()).isTrue();
		}
	}

	/** Measures the time with a lease that is not renewed. */
	@Test
	void leaseIsRenewedAndItsLossIsReported() throws Exception {
		BlockingQueue<KvLease> lost = new LinkedBlockingQueue<>();
		try (KvClient client = client(this.etcd)) {
			KvLease lease = client.lease(Duration.ofSeconds(2), lost::add);
			client.put("kept", ByteString.EMPTY, lease);
			awaitStart(client.watch(KvWatchRequest.key("left").onlyDeletes(), this.notifications));
			for (int i = 0; i < 2; i++) {
				long left = client.store()
					.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(lease.timeToLive().toSeconds()).build())
					.get(30, TimeUnit.SECONDS)
					.getID();
				client.store()
					.put(PutRequest.newBuilder().setKey(utf8("left")).setLease(left).build())
					.get(30, TimeUnit.SECONDS);
				assertThat(Notifications.next(this.notifications.events).isDelete()).isTrue();
			}
			assertThat(lease.isAlive()).isTrue();
			assertThat(client.get("kept")).isNotNull();
			client.store()
				.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.id()).build())
				.get(30, TimeUnit.SECONDS);
			assertThat(Notifications.next(lost)).isSameAs(lease);
			KvLease cutOff = client.lease(Duration.ofSeconds(2), lost::add);
			this.etcd.kill();
			assertThat(Notifications.next(lost)).isSameAs(cutOff);
			assertThat(cutOff.isAlive()).isFalse();
			this.etcd.start();
		}
	}

	/** After a restart, etcd does not know its earlier tokens. */
	@Test
	void userLogsInAgainAfterARestartAndMayDoWhatTheRoleSays() throws Exception {
		enableAuth();
		try (KvClient client = client("127.0.0.1:" + this.etcd.port(), "",
				(settings) -> settings.user("alice", "secret"))) {
			awaitStart(client.watch(KvWatchRequest.prefix("a/"), this.notifications));
			client.put("a/1", "1");
			assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> client.put("b", "1"))
				.withMessage("etcdserver: permission denied");
			this.etcd.kill();
			this.etcd.start();
			client.put("a/1", "2");
			assertThat(requireNonNull(client.get("a/1")).text()).isEqualTo("2");
			assertThat(this.notifications.values(2)).containsExactly("1", "2");
			client.watch(KvWatchRequest.key("b"), this.notifications);
			assertThat(Notifications.next(this.notifications.failures)).isInstanceOf(EtcdException.class)
				.hasMessage("etcdserver: permission denied");
		}
		try (KvClient client = client("127.0.0.1:" + this.etcd.port(), "",
				(settings) -> settings.user("alice", "wrong"))) {
			assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> client.get("a/1"))
				.withMessage("etcdserver: authentication failed, invalid user ID or password");
		}
	}

	private void enableAuth() {
		try (GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:" + this.etcd.port())).build()) {
			AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(store.channel());
			auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("a").build());
			auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
				.setName("a")
				.setPerm(Permission.newBuilder()
					.setPermType(Permission.Type.READWRITE)
					.setKey(utf8("a/"))
					.setRangeEnd(utf8("a0")))
				.build());
			for (String user : List.of("root", "alice")) {
				auth.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword("secret").build());
				String role = user.equals("root") ? "root" : "a";
				auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
			}
			auth.authEnable(AuthEnableRequest.getDefaultInstance());
		}
	}

	@Test
	void clientConnectsWithAClientCertificate(@TempDir Path directory) throws IOException {
		TlsFiles files = new TlsFiles(directory);
		TlsFiles.Identity alice = files.client("alice");
		try (EtcdProcess secure = EtcdProcess.startFast(EtcdBinary.reference(),
				"--cert-file=" + files.server().certificate(), "--key-file=" + files.server().key(),
				"--client-cert-auth", "--trusted-ca-file=" + files.authority())) {
			TlsChannelCredentials.Builder credentials = TlsChannelCredentials.newBuilder()
				.trustManager(files.authority().toFile())
				.keyManager(alice.certificate().toFile(), alice.key().toFile());
			try (KvClient client = client("https://127.0.0.1:" + secure.port(), "",
					(settings) -> settings.credentials(credentials.build()))) {
				client.put("a", "over TLS");
				assertThat(requireNonNull(client.get("a")).text()).isEqualTo("over TLS");
			}
		}
	}

	private static CompactionRequest compaction(long revision) {
		return CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

	/** Collects the notifications of a watch. */
	private static final class Notifications implements KvWatchListener {

		private final BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();

		private final BlockingQueue<Long> compactions = new LinkedBlockingQueue<>();

		private final BlockingQueue<RuntimeException> failures = new LinkedBlockingQueue<>();

		@Override
		public void onEvents(List<KvEvent> received) {
			this.events.addAll(received);
		}

		@Override
		public long onCompacted(long compactRevision) {
			this.compactions.add(compactRevision);
			return compactRevision;
		}

		@Override
		public void onFailed(RuntimeException cause) {
			this.failures.add(cause);
		}

		/** Returns the values of the next events. */
		private List<String> values(int count) throws InterruptedException {
			List<String> values = new ArrayList<>();
			for (int i = 0; i < count; i++) {
				values.add(next(this.events).text());
			}
			return values;
		}

		private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
			return requireNonNull(queue.poll(60, TimeUnit.SECONDS), "no notification");
		}

	}

}
