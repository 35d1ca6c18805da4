package dev.kvserver.raft.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.KvAdmin;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.access.ServiceDefinitions;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;
import dev.kvserver.server.report.KvMember;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.testing.Certificates;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.pkitesting.X509Bundle;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Clients and operations on a replica that is not a member, with authentication. All
 * tests share one cluster. Calls are repeated while it is unavailable, since the leader
 * can change at any time.
 */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
@Tag("integration")
class ForwardingTests {

	private static final int CLIENT = 3;

	/** Only runs during one test. */
	private static final int SMALL_CLIENT = 4;

	private static final int LAST = Order.DEFAULT + 1;

	private static final Metadata.Key<String> KNOWN = key("known-user");

	private static final Metadata.Key<String> COUNTED = key("counted");

	private final ReplicaTemplate template = new ReplicaTemplate();

	private final List<AutoCloseable> opened = new ArrayList<>();

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	/** Those of the calls with the header {@link #COUNTED}. */
	private final List<MemoryAccount> accounts = new CopyOnWriteArrayList<>();

	/** Applied between the next decision of the guard and its request. */
	private final AtomicReference<@Nullable PutRequest> afterGuard = new AtomicReference<>();

	private ServerCluster cluster;

	private final Certificates ca = new Certificates();

	/** To the replica, as root. */
	private Channel root;

	@BeforeAll
	void start(@TempDir Path directory) throws Exception {
		TlsMaterial material = TlsMaterial.of(certificate("localhost").toKeyManagerFactory(),
				this.ca.authority().toTrustManagerFactory());
		TlsOptions tls = TlsOptions.builder(() -> material)
			.clientAuth(ClientAuthentication.REQUIRE)
			.allowPlaintext(true)
			.build();
		this.cluster = new ServerCluster(directory, 5).customize(this.template.voters(3));
		this.template.clientPort = (port) -> port.tls(tls).maxBufferedBytes(4 << 20);
		this.template.auth = AuthOptions.builder()
			.bcryptCost(4)
			.declaration(AuthDeclaration.ENABLED.withRole("a", new DeclaredRole(Set.of("a/"), Set.of("a/")))
				.withUser("alice", new DeclaredUser("secret", null, Set.of("a"))))
			.build();
		this.cluster.extend(KvServerExtensions.builder()
			.interceptors(List.of(KvInterceptors.audit(), KvInterceptors.deny(List.of("etcdserverpb.Lease/LeaseGrant")),
					KvInterceptors.guard(this::allows), new MessageCheck()))
			.authenticator((call, headers) -> user(headers))
			.build());
		this.cluster.openWith(EmptyWebUi::open);
		this.cluster.start(0, 1, 2, CLIENT);
		this.cluster.awaitVoters(3);
		this.root = with(plain(CLIENT), KNOWN, "root");
	}

	private boolean allows(KvEffect effect) {
		boolean guarded = effect.writes("a/guarded");
		PutRequest late = this.afterGuard.getAndSet(null);
		if (late != null) {
			this.cluster.get(1).store().put(late).join();
		}
		return !guarded || effect.user().equals("root");
	}

	private @Nullable String user(Metadata headers) {
		if (headers.containsKey(COUNTED)) {
			this.accounts.add(CallMemoryTracker.CURRENT.get().account());
		}
		return headers.get(KNOWN);
	}

	@AfterAll
	void stop() throws Exception {
		for (AutoCloseable each : this.opened) {
			each.close();
		}
		this.cluster.close();
	}

	@Test
	void interceptorsOfAWebUiApplyToItsForwardedCalls() throws Exception {
		assertThat(post("/ui/api/kv/range")).isEqualTo(200);
		assertThat(post("/ui/api/kv/deleterange")).isEqualTo(403);
		assertThat(post("/v3/kv/deleterange")).isEqualTo(200);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, CLIENT })
	void inspectShowsTheKeysOfItsUserEverywhere(int replica) {
		available(() -> put(this.root, "inspected"));
		available(() -> put(this.root, "a/inspected"));
		String search = "{\"text\":\"aW5zcGVjdGVk\"}";
		await().untilAsserted(() -> {
			assertThat(post(replica, "root", "/ui/api/inspect/search", search).body()).contains("YS9pbnNwZWN0ZWQ=",
					"aW5zcGVjdGVk");
			assertThat(post(replica, "alice", "/ui/api/inspect/search", search).body()).contains("YS9pbnNwZWN0ZWQ=")
				.doesNotContain("aW5zcGVjdGVk");
			assertThat(post(replica, "alice", "/ui/api/inspect/load", "{}").statusCode()).isEqualTo(403);
			assertThat(post(replica, "root", "/ui/api/inspect/load", "{}").statusCode()).isEqualTo(200);
		});
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, CLIENT })
	void overviewHasTheClusterViewOfTheAutopilot(int replica) {
		await().untilAsserted(() -> assertThat(overview(replica)).contains("\"failures_tolerated\":1", "\"leader_id\"")
			.containsPattern("(\"lag\":\"\\d+\",\"healthy\":true.*){3}"));
	}

	private String overview(int replica) throws Exception {
		return post(replica, "alice", "/ui/api/inspect/overview", "{}").body();
	}

	private int post(String path) throws Exception {
		return post(CLIENT, "root", path, "{\"key\":\"dWk=\"}").statusCode();
	}

	private HttpResponse<String> post(int replica, String user, String path, String body) throws Exception {
		return EmptyWebUi.post(this.cluster.get(replica), user, path, body);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, CLIENT })
	void clientsHaveTheSameRightsEverywhere(int replica) throws Exception {
		Channel anonymous = plain(replica);
		Channel certified = channel(replica,
				TlsChannelCredentials.newBuilder()
					.keyManager(certificate("alice").toKeyManagerFactory().getKeyManagers())
					.trustManager(this.ca.trust())
					.build());
		for (Channel alice : List.of(certified, loggedIn(anonymous), with(anonymous, KNOWN, "alice"))) {
			assertThat(outcome(() -> put(alice, "a/key"))).isEqualTo("OK");
			assertThat(outcome(() -> put(forging(alice), "b"))).isEqualTo(EtcdError.PERMISSION_DENIED.text());
		}
		assertThat(outcome(() -> put(forging(anonymous), "a/key"))).isEqualTo(EtcdError.USER_EMPTY.text());
		for (String token : List.of("", "a b", "x".repeat(20_000))) {
			assertThat(outcome(() -> put(with(certified, key("token"), token), "a/key")))
				.isEqualTo(EtcdError.INVALID_AUTH_TOKEN.text());
		}
		assertThat(outcome(() -> LeaseGrpc.newBlockingStub(certified)
			.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(9).build())))
			.isEqualTo(EtcdError.PERMISSION_DENIED.text());
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, CLIENT })
	void aGuardSeesTheKeysOfALeaseEverywhere(int replica) {
		KvStore store = this.cluster.get(1).store();
		long lease = store.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).join().getID();
		LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
		Channel alice = loggedIn(plain(replica));
		this.afterGuard
			.set(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a/guarded")).setLease(lease).build());
		assertThatRuntimeException().isThrownBy(() -> LeaseGrpc.newBlockingStub(alice).leaseRevoke(revoke))
			.withMessageStartingWith("UNAVAILABLE");
		assertThat(outcome(() -> LeaseGrpc.newBlockingStub(alice).leaseRevoke(revoke)))
			.isEqualTo(EtcdError.PERMISSION_DENIED.text());
		Channel allowed = with(plain(replica), KNOWN, "root");
		assertThat(outcome(() -> LeaseGrpc.newBlockingStub(allowed).leaseRevoke(revoke))).isEqualTo("OK");
	}

	/** Adds what a replica tells a member. */
	private static Channel forging(Channel channel) {
		Channel marked = with(with(channel, key("kv-replica"), "true"), key("kv-client"), "true");
		return with(marked, Metadata.Key.of("kv-user-bin", Metadata.BINARY_BYTE_MARSHALLER),
				"root".getBytes(StandardCharsets.UTF_8));
	}

	@Test
	void theAuditLogHasTheUserOfAToken() {
		BlockingQueue<String> lines = new LinkedBlockingQueue<>();
		AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
			@Override
			protected void append(ILoggingEvent event) {
				lines.add(event.getFormattedMessage());
			}
		};
		Logger audit = (Logger) LoggerFactory.getLogger("dev.kvserver.audit");
		Channel alice = loggedIn(plain(CLIENT));
		appender.start();
		audit.setLevel(Level.INFO);
		audit.addAppender(appender);
		try {
			await().untilAsserted(() -> {
				lines.clear();
				available(() -> put(alice, "a/audited"));
				assertThat(lines).singleElement().asString().containsPattern("user=\"?alice.*a/audited.*status=OK");
			});
		}
		finally {
			audit.detachAppender(appender);
			audit.setLevel(null);
		}
	}

	@Test
	void aWatcherThatDoesNotReadFallsBehindOnTheMember() throws InterruptedException {
		ManualWatch watch = new ManualWatch(this.root, "slow");
		long[] last = { 0 };
		await().until(() -> {
			last[0] = available(() -> put(this.root, "slow", ByteString.copyFrom(new byte[200_000])));
			return IntStream.range(0, CLIENT).anyMatch((i) -> metric(i, "etcd_debugging_mvcc_slow_watcher_total") > 0);
		});
		long revision = 0;
		while (revision < last[0]) {
			WatchResponse response = watch.next();
			revision = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
		}
		watch.call.cancel("done", null);
		await().until(() -> IntStream.range(0, CLIENT)
			.allMatch((i) -> metric(i, "etcd_debugging_mvcc_watch_stream_total") == 0));
	}

	@Test
	@Order(0) // while a snapshot is small
	void largeResponsesTakeTurnsInTheBudget() {
		available(() -> put(this.root, "large", ByteString.copyFrom(new byte[300_000])));
		RangeRequest request = RangeRequest.newBuilder().setKey(text("large")).setSerializable(true).build();
		await().ignoreExceptionsMatching(ForwardingTests::isTransient).until(() -> {
			List<Future<RangeResponse>> responses = Stream
				.<Future<RangeResponse>>generate(() -> KVGrpc.newFutureStub(this.root).range(request))
				.limit(16)
				.toList();
			long count = 0;
			for (Future<RangeResponse> response : responses) {
				count += response.get().getKvsCount();
			}
			return count == responses.size();
		});
		assertThat(available(this::snapshotBytes)).isGreaterThan(300_000);
	}

	private long snapshotBytes() {
		Iterator<SnapshotResponse> parts = MaintenanceGrpc.newBlockingStub(this.root)
			.snapshot(SnapshotRequest.getDefaultInstance());
		long bytes = 0;
		while (parts.hasNext()) {
			bytes += parts.next().getBlob().size();
		}
		return bytes;
	}

	@Test
	void aWriteWithAResponseTooLargeForTheReplicaIsNotReportedAsRefused() {
		available(() -> put(this.root, "too-large", ByteString.copyFrom(new byte[600_000])));
		RangeRequest read = RangeRequest.newBuilder().setKey(text("too-large")).build();
		TxnRequest write = TxnRequest.newBuilder()
			.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(text("carried-out"))))
			.addSuccess(RequestOp.newBuilder().setRequestRange(read))
			.build();
		UnaryOperator<PortOptions.Builder> usual = this.template.clientPort;
		this.template.clientPort = (port) -> port.maxRequestBytes(1 << 10).maxBufferedBytes(550_000);
		this.cluster.launch(SMALL_CLIENT);
		this.template.clientPort = usual;
		try {
			KVGrpc.KVBlockingStub small = KVGrpc.newBlockingStub(with(plain(SMALL_CLIENT), KNOWN, "root"));

			assertThat(outcome(() -> small.txn(write))).isEqualTo(EtcdError.RESPONSE_LOST.text());
			assertThat(this.cluster.has(0, "carried-out")).isTrue();
			assertThatThrownBy(() -> available(() -> small.range(read))).hasMessageStartingWith("RESOURCE_EXHAUSTED");
			DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(read.getKey()).setPrevKv(true).build();
			assertThat(outcome(() -> small.deleteRange(delete))).isEqualTo(EtcdError.RESPONSE_LOST.text());
			assertThat(this.cluster.has(0, "too-large")).isFalse();
		}
		finally {
			this.cluster.stop(SMALL_CLIENT);
		}
	}

	/** The limit depends on the heap, and is too far away to wait for an eviction. */
	@Test
	void callsOverHttp1LeaveNothingInTheCountOfTheirConnection() throws Exception {
		HttpRequest range = request(CLIENT, "/v3/kv/range", "{\"key\":\"Zw==\"}")
			.header("Grpc-Metadata-counted", "true")
			.build();
		Object connection;
		do {
			this.http.send(range, HttpResponse.BodyHandlers.discarding());
			connection = connectionOf(this.accounts.get(this.accounts.size() - 1));
		}
		while (Collections.frequency(this.accounts.stream().map(ForwardingTests::connectionOf).toList(),
				connection) < 50);

		// Each call counts 4 KB while it runs.
		assertThat(connection).extracting("allBytes", InstanceOfAssertFactories.LONG).isBetween(0L, 100_000L);
	}

	private static Object connectionOf(MemoryAccount request) {
		return assertThat(request).extracting("parent").actual();
	}

	@Test
	void aLockIsGivenUpAtTheDeadline() {
		LockRequest first = LockRequest.newBuilder().setName(text("lock")).setLease(lease()).build();
		available(() -> LockGrpc.newBlockingStub(this.root).lock(first));
		LockRequest second = first.toBuilder().setLease(lease()).build();
		RangeRequest keys = RangeRequest.newBuilder().setKey(text("lock/")).setRangeEnd(text("lock0")).build();
		Supplier<RangeResponse> queue = () -> available(() -> KVGrpc.newBlockingStub(this.root).range(keys));
		long before = queue.get().getHeader().getRevision();
		await().untilAsserted(() -> {
			assertThatThrownBy(() -> LockGrpc.newBlockingStub(this.root)
				.withDeadlineAfter(300, TimeUnit.MILLISECONDS)
				.lock(second)).hasMessageStartingWith("DEADLINE_EXCEEDED");
			assertThat(queue.get().getHeader().getRevision()).isGreaterThan(before);
		});
		await().until(() -> queue.get().getCount() == 1);
	}

	@Test
	void aRetryOfALockOutlastsTheOldCallOnAMember() {
		LockRequest first = LockRequest.newBuilder().setName(text("retried")).setLease(lease()).build();
		ByteString held = available(() -> LockGrpc.newBlockingStub(this.root).lock(first)).getKey();
		LockRequest second = first.toBuilder().setLease(lease()).build();
		RangeRequest key = Requests.range(LockKeys.key(text("retried/"), second.getLease()));
		Supplier<List<Long>> versions = () -> available(() -> KVGrpc.newBlockingStub(this.root).range(key)).getKvsList()
			.stream()
			.map(KeyValue::getVersion)
			.toList();
		Channel member = with(plain(1), KNOWN, "root");
		Future<?> old = LockGrpc.newFutureStub(member).lock(second);
		await().until(versions::get, List.of(1L)::equals);
		Future<?> retry = LockGrpc.newFutureStub(this.root).lock(second);
		await().until(versions::get, List.of(2L)::equals);
		old.cancel(true);
		available(() -> KVGrpc.newBlockingStub(member).deleteRange(Requests.delete(held)));
		assertThat(retry).succeedsWithin(Duration.ofMinutes(2));
		assertThat(versions.get()).containsExactly(2L);
	}

	private long lease() {
		LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(3_600).build();
		return await().ignoreExceptions()
			.until(() -> this.cluster.get(CLIENT).store().leaseGrant(request).get().getID(), (id) -> true);
	}

	@Test
	void theGatewayAndTheEndpointsAreServed() throws Exception {
		String key = "{\"key\":\"Zw==\"}";
		await().until(() -> http(CLIENT, "/v3/kv/put", key).findFirst().orElseThrow().contains("revision"));
		try (Stream<String> watch = http(CLIENT, "/v3/watch", "{\"create_request\":" + key + "}")) {
			Iterator<String> lines = watch.iterator();
			assertThat(lines.next()).contains("\"created\":true");
			this.cluster.put(0, "g");
			assertThat(lines.next()).contains("\"value\":\"Zw==\"");
		}
		await().untilAsserted(() -> {
			assertThat(http(CLIENT, "/version", "")).isEqualTo(http(0, "/version", "").toList());
			assertThat(http(0, "/metrics", "")).contains("kvserver_cluster_failures_tolerated 1");
			for (int replica : List.of(0, CLIENT)) {
				assertThat(http(replica, "/metrics", "")).contains("kvserver_format_level 1")
					.anyMatch((line) -> line.startsWith("kvserver_build{") && line.contains(Build.CURRENT.version()));
				assertThat(ServerInternals.of(this.cluster.get(replica)).metric("kvserver_build")).isNotNull();
				assertThat(ServerInternals.of(this.cluster.get(replica)).formats().members()).hasSize(3);
			}
			assertThat(http(CLIENT, "/metrics", "")).contains("kvserver_cluster_failures_tolerated 1")
				.anyMatch((line) -> line.startsWith("go_memstats_alloc_bytes "))
				.anyMatch((line) -> line.matches("grpc_server_started_total.*\"Put\".* [1-9]\\d*"));
			assertThat(available(() -> ClusterGrpc.newBlockingStub(this.root)
				.memberList(MemberListRequest.getDefaultInstance())
				.getMembersList())).allMatch((member) -> member.getClientURLsCount() == 1);
		});
	}

	@Test
	void servicesOfAnotherServerAreForwardedUntilTheyAreClosed() throws Exception {
		ServiceDefinitions services = ServerInternals.of(this.cluster.get(CLIENT))
			.grpcServices(List.of(), (call, headers) -> "alice", false);
		Channel channel = inProcess(services);
		ManualWatch watch = new ManualWatch(channel, "a/watched");
		assertThat(outcome(() -> put(channel, "b"))).isEqualTo(EtcdError.PERMISSION_DENIED.text());
		available(() -> put(channel, "a/watched"));
		assertThat(watch.next().getEvents(0).getKv().getKey()).isEqualTo(text("a/watched"));
		services.drain();
		watch.call.request(Integer.MAX_VALUE);
		assertThat(watch.ends.take().getDescription()).isEqualTo(EtcdError.STOPPED.text());
		services.close();
		assertThatThrownBy(() -> put(channel, "a/key")).hasMessageContaining(EtcdError.STOPPED.text());
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, CLIENT })
	@Order(LAST)
	void operationsWorkOnEveryReplica(int replica) {
		KvAdmin admin = this.cluster.get(replica).admin();
		List<KvMember> members = available(admin::members);
		assertThat(members).extracting(KvMember::name).containsExactly("app-0", "app-1", "app-2");
		KvMember target = members.get(members.get(1).leader() ? 2 : 1);
		await().until(() -> available(() -> admin.moveLeader(target.name())) == target.id()
				&& available(admin::members).stream().anyMatch((each) -> each.leader() && each.id() == target.id()));

		this.cluster.put(replica, "compacted");
		long revision = available(() -> put(this.root, "compacted"));
		assertThat(outcome(admin::compact)).isIn("OK", EtcdError.COMPACTED.text());
		RangeRequest old = RangeRequest.newBuilder().setKey(text("compacted")).setRevision(revision - 1).build();
		assertThat(outcome(() -> KVGrpc.newBlockingStub(this.root).range(old))).isEqualTo(EtcdError.COMPACTED.text());

		String count = "etcd_disk_backend_defrag_duration_seconds_count";
		double before = metric(2, count);
		available(() -> admin.defragment(Long.toHexString(members.get(2).id())));
		assertThat(metric(2, count)).isGreaterThan(before);

		AlarmRequest alarm = AlarmRequest.newBuilder()
			.setAction(AlarmRequest.AlarmAction.ACTIVATE)
			.setMemberID(target.id())
			.setAlarm(AlarmType.NOSPACE)
			.build();
		await().until(() -> {
			available(() -> MaintenanceGrpc.newBlockingStub(this.root).alarm(alarm));
			return available(admin::disarm).stream().map(AlarmMember::getMemberID).toList().contains(target.id());
		});
		assertThat(available(admin::disarm)).isEmpty();

		await().until(() -> outcome(() -> admin.promote("app-0")).equals(EtcdError.MEMBER_NOT_LEARNER.text()));
		assertThat(outcome(() -> admin.remove("app-3"))).isEqualTo(EtcdError.MEMBER_NOT_FOUND.text());
	}

	@Test
	@Order(LAST + 1)
	void aRemovedMemberReplacesItselfAndServesMeanwhile() throws IOException {
		Channel channel = inProcess(
				ServerInternals.of(this.cluster.get(0)).grpcServices(List.of(), (call, headers) -> "alice", false));
		long removed = this.cluster.awaitVoters(3).members().get(0).id();
		assertThat(outcome(() -> this.cluster.get(CLIENT).admin().remove(Long.toHexString(removed)))).isIn("OK",
				EtcdError.MEMBER_NOT_FOUND.text());
		await().until(() -> {
			assertThat(outcome(() -> put(channel, "a/key"))).isEqualTo("OK");
			List<MemberStatus> members = this.cluster.view(0).members();
			return this.cluster.view(0).complete() && members.stream().noneMatch((each) -> each.id() == removed);
		});
	}

	@Test
	@Order(LAST + 2)
	void callsFindAnotherMemberUntilTheMajorityIsLost() {
		KvAdmin admin = this.cluster.get(CLIENT).admin();
		this.cluster.awaitVoters(3);
		this.cluster.stop(1);
		assertThat(outcome(() -> put(this.root, "key"))).isEqualTo("OK");
		this.cluster.stop(2);
		await().until(() -> metric(0, "etcd_server_has_leader") == 0);
		for (int replica : List.of(0, CLIENT)) {
			await().untilAsserted(() -> assertThat(overview(replica))
				.contains("\"failures_tolerated\":-1", "The cluster has no leader", "\"healthy\":false")
				.doesNotContain("\"leader_id\""));
		}
		assertThatThrownBy(admin::disarm).isInstanceOfSatisfying(KvException.class,
				(ex) -> assertThat(ex.code()).isEqualTo(Status.Code.UNAVAILABLE));
		Channel requiring = with(this.root, key("hasleader"), "true");
		await().untilAsserted(
				() -> assertThatThrownBy(() -> put(requiring, "key")).hasMessageContaining(EtcdError.NO_LEADER.text()));
		assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(requiring, WatchGrpc.getWatchMethod(),
				CallOptions.DEFAULT, WatchRequest.getDefaultInstance()))
			.hasMessageContaining(EtcdError.NO_LEADER.text());
	}

	/** Returns "OK", or the text of the error. */
	private static String outcome(Supplier<?> call) {
		try {
			available(call);
			return "OK";
		}
		catch (StatusRuntimeException ex) {
			return String.valueOf(ex.getStatus().getDescription());
		}
		catch (KvException ex) {
			return String.valueOf(ex.getMessage());
		}
	}

	private static <T> T available(Supplier<T> call) {
		return await("a response").ignoreExceptionsMatching(ForwardingTests::isTransient)
			.until(call::get, (any) -> true);
	}

	/** A member that starts changes the revision of users and roles. */
	private static boolean isTransient(Throwable failure) {
		Status status = Status.fromThrowable(failure);
		return (failure instanceof KvException known) ? known.isOutcomeUnknown()
				: status.getCode() == Status.Code.UNAVAILABLE
						|| EtcdError.AUTH_OLD_REVISION.text().equals(status.getDescription());
	}

	private static long put(Channel channel, String key) {
		return put(channel, key, text(key));
	}

	private static long put(Channel channel, String key, ByteString value) {
		PutRequest request = PutRequest.newBuilder().setKey(text(key)).setValue(value).build();
		return KVGrpc.newBlockingStub(channel).put(request).getHeader().getRevision();
	}

	private static Channel loggedIn(Channel channel) {
		AuthenticateRequest login = AuthenticateRequest.newBuilder().setName("alice").setPassword("secret").build();
		return with(channel, key("token"),
				available(() -> AuthGrpc.newBlockingStub(channel).authenticate(login)).getToken());
	}

	private double metric(int replica, String name) {
		return http(replica, "/metrics", "").filter((line) -> line.startsWith(name + " "))
			.mapToDouble((line) -> Double.parseDouble(line.substring(name.length())))
			.sum();
	}

	private Stream<String> http(int replica, String path, String body) {
		return this.http.sendAsync(request(replica, path, body).build(), HttpResponse.BodyHandlers.ofLines())
			.join()
			.body();
	}

	private HttpRequest.Builder request(int replica, String path, String body) {
		InetSocketAddress address = this.cluster.get(replica).addresses().get(0);
		return HttpRequest.newBuilder(URI.create("http://" + address.getHostString() + ":" + address.getPort() + path))
			.header("Grpc-Metadata-" + KNOWN.name(), "root")
			.method(body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body));
	}

	private X509Bundle certificate(String name) {
		return this.ca.issue("CN=" + name, (builder) -> builder.addSanDnsName(name));
	}

	private Channel plain(int replica) {
		return channel(replica, InsecureChannelCredentials.create());
	}

	private Channel channel(int replica, ChannelCredentials credentials) {
		InetSocketAddress address = this.cluster.get(replica).addresses().get(0);
		ManagedChannel channel = NettyChannelBuilder.forAddress(address.getHostString(), address.getPort(), credentials)
			.overrideAuthority("localhost")
			.flowControlWindow(64 << 10)
			.maxInboundMessageSize(Integer.MAX_VALUE)
			.build();
		this.opened.add(channel::shutdownNow);
		return channel;
	}

	private Channel inProcess(ServiceDefinitions services) throws IOException {
		String name = InProcessServerBuilder.generateName();
		Server server = InProcessServerBuilder.forName(name).addServices(services.definitions()).build().start();
		ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
		this.opened.add(channel::shutdownNow);
		this.opened.add(server::shutdownNow);
		this.opened.add(services);
		services.resume();
		return channel;
	}

	private static <T> Channel with(Channel channel, Metadata.Key<T> key, T value) {
		Metadata headers = new Metadata();
		headers.put(key, value);
		return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
	}

	private static Metadata.Key<String> key(String name) {
		return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
	}

	private static ByteString text(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
