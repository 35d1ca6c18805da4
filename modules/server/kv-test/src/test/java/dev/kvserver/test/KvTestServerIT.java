package dev.kvserver.test;

import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.Waiting;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The packed jar, with gRPC's client outside its class loader. */
@Timeout(120)
class KvTestServerIT {

	private final List<Runnable> cleanups = new ArrayList<>();

	@AfterEach
	void cleanUp() {
		this.cleanups.forEach(Runnable::run);
	}

	@Test
	void serversHaveTheirOwnData() {
		KvTestServer one = start(KvTestServer.builder());
		KvTestServer other = start(KvTestServer.builder());
		put(channel(one), "a", 0);
		assertThat(one.get("a")).isEqualTo("1");
		assertThat(other.get("a")).isNull();
		assertThat(ClusterGrpc.newBlockingStub(channel(one))
			.memberList(MemberListRequest.getDefaultInstance())
			.getMembers(0)
			.getClientURLsList()).containsExactly(one.endpoint());
	}

	@Test
	void resetRemovesKeysLeasesFailuresAndAPause() {
		KvTestServer server = start(KvTestServer.builder());
		long lease = grant(channel(server), 600);
		server.put("a", "1");
		server.failNext("Put", "INTERNAL");
		server.pause();
		server.reset();
		assertThat(server.get("a")).isNull();
		assertThatThrownBy(() -> put(channel(server), "a", lease)).hasMessageEndingWith("lease not found");
	}

	@Test
	void resetDeletesAllKeysAtOnceSoThatNoWaiterGetsALock() {
		KvTestServer server = start(KvTestServer.builder());
		Channel channel = channel(server);
		put(channel, "lock/holder", grant(channel, 600));
		long revision = put(channel, "lock/waiter", grant(channel, 600));
		server.reset();
		assertThat(server.revision()).isEqualTo(revision + 1);
	}

	@Test
	void resetCancelsAWaitingCandidate() {
		KvTestServer server = start(KvTestServer.builder());
		long revision = server.put("election/leader", "");
		Future<?> campaign = ElectionGrpc.newFutureStub(channel(server))
			.campaign(CampaignRequest.newBuilder().setName(ByteString.copyFromUtf8("election")).build());
		Waiting.await("the candidate").until(() -> server.revision() > revision);
		server.reset();
		assertThatThrownBy(campaign::get).hasMessageContaining("CANCELLED");
	}

	@Test
	void resetMakesRoomInAFullStore() {
		KvTestServer server = start(KvTestServer.builder().virtualClock().flags("--quota-backend-bytes=1000000"));
		String large = "x".repeat(400);
		assertThatThrownBy(() -> IntStream.range(0, 5_000).forEach((i) -> server.put("a", large)))
			.hasMessageContaining("space exceeded");
		server.reset();
		assertThat(server.put("a", large)).isEqualTo(server.revision());
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void advancingTheClockEndsLeases(boolean virtual) {
		KvTestServer server = start(virtual ? KvTestServer.builder().virtualClock() : KvTestServer.builder());
		Channel channel = channel(server);
		put(channel, "a", grant(channel, 3_600));
		server.advance(Duration.ofMinutes(50));
		assertThat(server.get("a")).isNotNull();
		server.advance(Duration.ofMinutes(11));
		assertThat(server.get("a")).isNull();
	}

	@Test
	void timePassesUnlessTheClockIsVirtual() {
		KvTestServer virtual = start(KvTestServer.builder().virtualClock());
		KvTestServer real = start(KvTestServer.builder());
		for (KvTestServer server : List.of(virtual, real)) {
			put(channel(server), "a", grant(channel(server), 600));
			server.advance(Duration.ofMinutes(10).minusMillis(200));
		}
		Waiting.await("the expiry").until(() -> real.get("a") == null);
		virtual.advance(Duration.ZERO);
		assertThat(virtual.get("a")).isNotNull();
	}

	@Test
	void chosenCallsFailInTheirOrder() {
		KvTestServer server = start(KvTestServer.builder());
		Channel channel = channel(server);
		server.failNext("Put", "NO_LEADER");
		server.failNext("PUT", "INTERNAL");
		long lease = grant(channel, 600);
		assertThatThrownBy(() -> put(channel, "a", lease)).hasMessage("UNAVAILABLE: etcdserver: no leader");
		assertThatThrownBy(() -> put(channel, "a", lease)).hasMessageStartingWith("INTERNAL");
		assertThat(put(channel, "a", lease)).isEqualTo(2);
		assertThatIllegalArgumentException().isThrownBy(() -> server.failNext("Get", "INTERNAL"))
			.withMessageContainingAll("method: Get", "Range");
		assertThatIllegalArgumentException().isThrownBy(() -> server.failNext("Put", "OK"))
			.withMessageContaining("error: OK");
	}

	@Test
	void connectionsCanBeDropped() {
		KvTestServer server = start(KvTestServer.builder());
		ManagedChannel channel = channel(server);
		put(channel, "a", 0);
		server.dropConnections();
		Waiting.await("the end of the connection").until(() -> channel.getState(false) != ConnectivityState.READY);
		assertThat(put(channel, "a", 0)).isEqualTo(3);
	}

	@Test
	void compactionRemovesTheHistory() {
		KvTestServer server = start(KvTestServer.builder());
		RangeRequest old = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("a"))
			.setRevision(server.put("a", "1"))
			.build();
		assertThat(server.put("a", "2")).isEqualTo(server.compactNow()).isEqualTo(server.compactNow());
		assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel(server)).range(old)).hasMessageEndingWith("compacted");
	}

	@Test
	void pauseKeepsTheDataAndThePort() {
		KvTestServer server = start(KvTestServer.builder());
		put(channel(server), "a", 0);
		server.pause();
		assertClosed(server.port());
		server.put("b", "1");
		server.resume();
		assertThat(put(channel(server), "c", 0)).isEqualTo(4);
	}

	@Test
	void usersOnlyReachTheirPrefixes() {
		KvTestServer server = start(KvTestServer.builder().user("root", "secret").user("shop", "secret", "shop/"));
		Channel channel = channel(server);
		assertThatThrownBy(() -> put(channel, "shop/a", 0)).hasMessageEndingWith("user name is empty");
		assertThatThrownBy(() -> put(as("shop", channel), "a", 0)).hasMessageEndingWith("permission denied");
		put(as("shop", channel), "shop/a", 0);
		put(as("root", channel), "a", 0);
		assertThat(server.get("a")).isEqualTo("1");
	}

	@Test
	void generatedCertificateIsTrustedByItsFile() throws IOException {
		KvTestServer server = start(KvTestServer.builder().tls());
		assertThat(server.endpoint()).startsWith("https://localhost:");
		put(channel(server, TlsChannelCredentials.newBuilder().trustManager(server.certificateFile().toFile()).build()),
				"a", 0);
		server.close();
		assertThat(server.certificateFile().getParent()).doesNotExist();
	}

	@Test
	void clientCertificatesCanBeRequired(@TempDir Path files) throws IOException {
		Certificates authority = new Certificates();
		X509Bundle own = authority.issue("CN=both");
		Path certificate = Files.writeString(files.resolve("own.crt"), own.getCertificatePathPEM());
		Path key = Files.writeString(files.resolve("own.key"), own.getPrivateKeyPEM());
		KvTestServer server = start(KvTestServer.builder()
			.tls(certificate, key)
			.clientCertificates(Files.writeString(files.resolve("ca.crt"), authority.authorityPem())));
		TlsChannelCredentials.Builder client = TlsChannelCredentials.newBuilder().trustManager(authority.trust());
		assertThatThrownBy(() -> put(channel(server, client.build()), "a", 0))
			.isInstanceOf(StatusRuntimeException.class);
		assertThat(put(channel(server, client.keyManager(certificate.toFile(), key.toFile()).build()), "a", 0))
			.isEqualTo(2);
	}

	@ParameterizedTest
	@CsvSource({ "--max-tx-ops=1, max-tx-ops", "--max-txn-ops=many, max-txn-ops", "--data-dir=data, Remove --data-dir",
			"--initial-cluster=a=http://a:1, Remove --initial-cluster", "--backup-location=a, Remove --backup-location",
			"--auth-token=none, auth-token", "--log-level=loud, log-level", "etcd, etcd is not a valid flag",
			"--client-cert-auth, --cert-file", "--cert-file=lost.crt --key-file=lost.key, lost.",
			"--listen-client-urls=unix://socket:0, listen-client-urls" })
	void wrongFlagFailsWithItsName(String flags, String message) {
		assertThatIllegalArgumentException().isThrownBy(() -> start(KvTestServer.builder().flags(flags.split(" ", -1))))
			.withMessageContaining(message);
	}

	@Test
	void fixedPortIsFreeAgainAfterTheClose() {
		KvTestServer first = start(KvTestServer.builder());
		KvTestServer.Builder same = KvTestServer.builder().port(first.port());
		assertThatIllegalStateException().isThrownBy(same::start).withMessageContaining(":" + first.port());
		first.close();
		assertThatIllegalStateException().isThrownBy(first::reset);
		assertThat(start(same).endpoint()).isEqualTo(first.endpoint());
	}

	@RepeatedTest(5)
	void closeLeavesNoPortAndNoThread() {
		Set<Thread> before = Thread.getAllStackTraces().keySet();
		KvTestServer server = start(KvTestServer.builder().user("root", "secret"));
		Channel channel = as("root", channel(server));
		put(channel, "a", grant(channel, 600));
		LeaseGrpc.newBlockingStub(channel).leaseTimeToLive(LeaseTimeToLiveRequest.getDefaultInstance());
		server.compactNow();
		server.reset();
		assertThat(threadsSince(before)).isNotEmpty().allMatch(Thread::isDaemon);
		server.close();
		assertThat(threadsSince(before)).isEmpty();
		assertClosed(server.port());
	}

	private static List<Thread> threadsSince(Set<Thread> before) {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> !before.contains(thread))
			.filter((thread) -> thread.getName().startsWith("kv-"))
			.toList();
	}

	@Test
	void jarShowsOnlyItsOwnClassesAndHasNoNativeLibrary() throws Exception {
		try (JarFile jar = new JarFile(
				new File(KvTestServer.class.getProtectionDomain().getCodeSource().getLocation().toURI()))) {
			assertThat(jar.stream().filter((entry) -> !entry.isDirectory()).map(JarEntry::getName)).allMatch(
					(name) -> name.matches("dev/kvserver/test/(internal/)?[^/]+|META-INF/(MANIFEST|maven/|kv-test/).*"))
				.noneMatch((name) -> name.matches(".*(rocksdb|zstd|linux|junit).*"));
		}
	}

	private KvTestServer start(KvTestServer.Builder builder) {
		KvTestServer server = builder.start();
		this.cleanups.add(server::close);
		return server;
	}

	private ManagedChannel channel(KvTestServer server) {
		return channel(server, InsecureChannelCredentials.create());
	}

	private ManagedChannel channel(KvTestServer server, ChannelCredentials credentials) {
		ManagedChannel channel = Grpc.newChannelBuilder(URI.create(server.endpoint()).getAuthority(), credentials)
			.build();
		this.cleanups.add(channel::shutdownNow);
		return channel;
	}

	private static Channel as(String user, Channel channel) {
		AuthenticateRequest login = AuthenticateRequest.newBuilder().setName(user).setPassword("secret").build();
		Metadata headers = new Metadata();
		headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
				AuthGrpc.newBlockingStub(channel).authenticate(login).getToken());
		return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
	}

	private static long put(Channel channel, String key, long lease) {
		PutRequest request = PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(key))
			.setValue(ByteString.copyFromUtf8("1"))
			.setLease(lease)
			.build();
		return KVGrpc.newBlockingStub(channel).put(request).getHeader().getRevision();
	}

	private static long grant(Channel channel, long ttlSeconds) {
		return LeaseGrpc.newBlockingStub(channel)
			.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
			.getID();
	}

	private static void assertClosed(int port) {
		assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
			.isInstanceOf(ConnectException.class);
	}

}
