package dev.kvserver.raft.internal;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.AuthDisableRequest;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthGrpc.AuthBlockingStub;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.report.KvServerStatus;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Three servers in one JVM, which are all running before and after each test. */
@Tag("integration")
class ClusterTests {

	@SuppressWarnings("NullAway.Init")
	private static ServerCluster cluster;

	@BeforeAll
	static void start(@TempDir Path directory) {
		cluster = new ServerCluster(directory, 3).startAll();
	}

	@AfterAll
	static void close() {
		cluster.close();
	}

	@Test
	void writeThroughAnyMemberIsReadFromEach() {
		for (int writer = 0; writer < 3; writer++) {
			put(writer, "key", "value " + writer);
			for (int reader = 0; reader < 3; reader++) {
				assertThat(get(reader, "key")).isEqualTo("value " + writer);
			}
		}
		assertSameDataOnAllMembers();
	}

	@Test
	void membersKnowEachOther() {
		await("the same members")
			.untilAsserted(() -> assertThat(members(0)).hasSize(3).isEqualTo(members(1)).isEqualTo(members(2)));
	}

	@Test
	void watchOnAFollowerContinuesWhenTheLeaderRestarts() throws Exception {
		int first = cluster.leader();
		int follower = cluster.follower();
		BlockingQueue<String> events = new LinkedBlockingQueue<>();
		watch(cluster.get(follower).store(), "watched", events);
		put(first, "watched", "1");
		cluster.stop(first);
		int second = cluster.leader();
		assertThat(second).isNotEqualTo(first);
		put(second, "watched", "2");
		cluster.launch(first);
		assertThat(get(first, "watched")).isEqualTo("2");
		put(first, "watched", "3");
		List<String> seen = new ArrayList<>();
		for (int i = 0; i < 3; i++) {
			seen.add(events.poll(60, TimeUnit.SECONDS));
		}
		assertThat(seen).containsExactly("1", "2", "3");
		assertSameDataOnAllMembers();
	}

	@Test
	void leaseIsRenewedAndExpiresOnAFollower() {
		int follower = cluster.follower();
		KvStore store = cluster.get(follower).store();
		long id = store.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(2).build()).join().getID();
		store.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("leased")).setLease(id).build()).join();
		assertThat(store.leaseKeepAlive(id).join().getTTL()).isEqualTo(2);
		ManagedChannel channel = cluster.channel(follower);
		assertThat(LeaseGrpc.newBlockingStub(channel)
			.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build())
			.getKeysList()).containsExactly(ByteString.copyFromUtf8("leased"));
		channel.shutdownNow();
		await("the end of the lease").until(() -> read(follower, "leased").getKvsCount() == 0);
		assertThat(store.leaseKeepAlive(id).join().getTTL()).isZero();
		assertSameDataOnAllMembers();
	}

	@Test
	void tokenOfOneMemberIsImmediatelyValidOnOthers() {
		ManagedChannel[] channels = { cluster.channel(0), cluster.channel(1), cluster.channel(2) };
		AuthBlockingStub auth = AuthGrpc.newBlockingStub(channels[0]);
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
		auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
		Metadata headers = new Metadata();
		Metadata.Key<String> token = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
		for (int i = 0; i < 12; i++) {
			AuthenticateRequest login = AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
			headers.removeAll(token);
			headers.put(token, AuthGrpc.newBlockingStub(channels[i % 3]).authenticate(login).getToken());
			KVGrpc.newBlockingStub(channels[(i + 1) % 3])
				.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
				.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build());
		}
		auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
			.authDisable(AuthDisableRequest.getDefaultInstance());
		for (ManagedChannel channel : channels) {
			channel.shutdownNow();
		}
	}

	@Test
	void leadershipIsTransferred() {
		int leader = cluster.leader();
		int follower = cluster.follower();
		MoveLeaderRequest request = MoveLeaderRequest.newBuilder()
			.setTargetID(cluster.get(follower).status().memberId())
			.build();
		ManagedChannel toLeader = cluster.channel(leader);
		ManagedChannel toFollower = cluster.channel(follower);
		assertThatThrownBy(() -> MaintenanceGrpc.newBlockingStub(toFollower).moveLeader(request))
			.hasMessage("FAILED_PRECONDITION: etcdserver: not leader");
		MaintenanceGrpc.newBlockingStub(toLeader).moveLeader(request);
		assertThat(cluster.leader()).isEqualTo(follower);
		toLeader.shutdownNow();
		toFollower.shutdownNow();
	}

	@Test
	void leaderReportsTheLagOfAStoppedMember() {
		int leader = cluster.leader();
		int follower = cluster.follower();
		long id = cluster.get(follower).status().memberId();
		await("a member without a lag").until(() -> lag(leader, id) == 0);
		cluster.stop(follower);
		for (int i = 0; i < 3; i++) {
			put(leader, "key", "value " + i);
		}
		long lag = lag(leader, id);
		cluster.start(follower);
		assertThat(lag).isGreaterThanOrEqualTo(3);
		await("the end of the lag").until(() -> lag(cluster.leader(), id) == 0);
	}

	@Test
	void memberFarBehindReceivesTheWholeState() {
		int behind = cluster.follower();
		put(behind, "old", "value");
		cluster.stop(behind);
		for (int round = 0; round < 4; round++) {
			cluster.shortenLog(cluster.leader());
		}
		cluster.start(behind);
		await("all data").until(() -> cluster.get(behind).health().up()
				&& revision(behind) == cluster.get(cluster.leader()).status().revision());
		assertThat(get(behind, "old")).isEqualTo("value");
		// The disk of the log may be too small for snapshots.
		assertThat(cluster.directory(behind).resolve("log/raft")).isDirectoryNotContaining("glob:**snapshot*");
		assertThat(cluster.directory(behind).resolve("snapshot")).isDirectory();
		put(behind, "old", "changed");
		assertSameDataOnAllMembers();
	}

	@Test
	void memberWithoutALeaderOnlyServesSerializableReads() throws Exception {
		put(0, "key", "value");
		assertThat(metric(0, "etcd_server_has_leader")).isEqualTo(1);
		double changes = metric(0, "etcd_server_leader_changes_seen_total");
		cluster.stop(1, 2);
		cluster.awaitNoLeader();
		ManagedChannel channel = cluster.channel(0);
		Metadata headers = new Metadata();
		headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
		RangeRequest read = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("key"))
			.setSerializable(true)
			.build();
		assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel)
			.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
			.range(read)).hasMessage("UNAVAILABLE: etcdserver: no leader");
		assertThat(KVGrpc.newBlockingStub(channel).range(read).getCount()).isEqualTo(1);
		StatusResponse status = MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
		assertThat(status.getLeader()).isZero();
		assertThat(status.getErrorsList()).containsExactly("etcdserver: no leader");
		channel.shutdownNow();
		assertThat(metric(0, "etcd_server_has_leader")).isZero();
		assertThat(httpGet(0, "/health")).isEqualTo("503 {\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
		assertThat(httpGet(0, "/health?serializable=true")).isEqualTo("200 {\"health\":\"true\",\"reason\":\"\"}");
		assertThat(httpGet(0, "/livez")).isEqualTo("200 ok");
		assertThat(httpGet(0, "/readyz")).startsWith("503 ")
			.contains("[-]linearizable_read failed: etcdserver: request timed out", "[+]serializable_read ok",
					"[-]server failed: The cluster has no leader", "Waiting for");
		cluster.start(1, 2);
		put(1, "key", "other value");
		assertSameDataOnAllMembers();
		assertThat(metric(0, "etcd_server_has_leader")).isEqualTo(1);
		assertThat(metric(0, "etcd_server_leader_changes_seen_total")).isGreaterThan(changes);
		assertThat(httpGet(0, "/health")).startsWith("200 ");
		assertThat(httpGet(0, "/readyz")).isEqualTo("200 ok");
	}

	private static double metric(int member, String name) {
		return requireNonNull(ServerInternals.of(cluster.get(member)).metric(name)).samples().get(0).value();
	}

	/** Returns the status and the content of an HTTP endpoint. */
	private static String httpGet(int member, String path) throws Exception {
		HttpResponse<String> response = HttpClient.newHttpClient()
			.send(HttpRequest.newBuilder(URI.create("http://localhost:" + cluster.get(member).port() + path)).build(),
					HttpResponse.BodyHandlers.ofString());
		return response.statusCode() + " " + response.body().strip();
	}

	private static void watch(KvStore store, String key, BlockingQueue<String> events) {
		store.watch(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build(),
				new KvStore.WatchListener() {

					@Override
					public void onResponse(WatchResponse response) {
						response.getEventsList()
							.forEach((event) -> events.add(event.getKv().getValue().toStringUtf8()));
					}

					@Override
					public void onEnded(RuntimeException failure) {
						events.add("end: " + failure);
					}

				});
	}

	private static List<Member> members(int member) {
		return cluster.get(member).status().members();
	}

	/** The lag of a member in the status of another one; -1 if it is unknown. */
	private static long lag(int member, long id) {
		return cluster.get(member).status().lags().getOrDefault(id, -1L);
	}

	private static long revision(int member) {
		return cluster.status(member, KvServerStatus::revision);
	}

	private static void put(int member, String key, String value) {
		cluster.get(member)
			.store()
			.put(PutRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8(key))
				.setValue(ByteString.copyFromUtf8(value))
				.build())
			.join();
	}

	private static String get(int member, String key) {
		return read(member, key).getKvs(0).getValue().toStringUtf8();
	}

	private static RangeResponse read(int member, String key) {
		return cluster.get(member)
			.store()
			.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
			.join();
	}

	private static void assertSameDataOnAllMembers() {
		long revision = read(cluster.leader(), "key").getHeader().getRevision();
		assertThat(cluster.running()).extracting((member) -> {
			read(member, "key");
			return hash(member, revision);
		}).hasSize(3).containsOnly(hash(0, revision));
	}

	private static int hash(int member, long revision) {
		ManagedChannel channel = cluster.channel(member);
		try {
			return MaintenanceGrpc.newBlockingStub(channel)
				.hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
				.getHash();
		}
		finally {
			channel.shutdownNow();
		}
	}

}
