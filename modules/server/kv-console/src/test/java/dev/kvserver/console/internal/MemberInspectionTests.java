package dev.kvserver.console.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.inspectpb.Activity;
import dev.kvserver.proto.inspectpb.BusyChild;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.inspectpb.Interval;
import dev.kvserver.proto.inspectpb.LoadRequest;
import dev.kvserver.proto.inspectpb.LoadResponse;
import dev.kvserver.proto.inspectpb.MemberState;
import dev.kvserver.proto.inspectpb.OverviewRequest;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.proto.inspectpb.Settings;
import dev.kvserver.proto.inspectpb.SlowRequest;
import dev.kvserver.proto.inspectpb.Viewer;
import dev.kvserver.proto.inspectpb.WatcherState;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Overview and Load, over real connections to an engine with the users root and alice.
 */
@Timeout(300)
@SuppressWarnings("NullAway.Init")
class MemberInspectionTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final Metadata.Key<String> USER = Metadata.Key.of("user", Metadata.ASCII_STRING_MARSHALLER);

	private final ManualClock clock = new ManualClock(0);

	private Engine engine;

	private KvPort port;

	private ManagedChannel channel;

	private void open(UnaryOperator<KvServerOptions.Builder> changes) {
		AuthDeclaration users = AuthDeclaration.ENABLED.withRole("a", new DeclaredRole(Set.of("a/"), Set.of("a/w/")))
			.withUser("alice", new DeclaredUser(null, null, Set.of("a")));
		KvServerOptions options = changes
			.apply(KvServerOptions.builder()
				.name("m1")
				.port(Loopback.PORT)
				.clock(this.clock)
				.auth(AuthOptions.builder().bcryptCost(4).declaration(users).build()))
			.build();
		this.engine = Engine.open(options, new DataOpener(DiskOptions.DEFAULT), OwnLog.INSTANCE, () -> {
		});
		Services etcd = Services.forClients(options, this.engine, List::of);
		List<ServerServiceDefinition> services = new ArrayList<>(etcd.bind());
		services.add(etcd.inspect(() -> null));
		List<ServerInterceptor> interceptors = Services.interceptors(this.engine, List.of(),
				(call, headers) -> headers.get(USER), false);
		this.port = new KvPort(Loopback.PORT, new HttpRoutes(List.of(), List.of(), () -> false, null),
				KvPort.intercept(services, interceptors), new CallMetrics(false),
				Http2Memory.ofClients(MemoryPlan.of(options), this.engine.memory()),
				new ClientMemoryLimiter(1 << 30, 0, () -> true));
		this.port.start();
		this.channel = NettyChannelBuilder.forAddress(this.port.addresses().get(0))
			.usePlaintext()
			.flowControlWindow(1 << 16)
			.build();
	}

	private void open() {
		open(UnaryOperator.identity());
	}

	@AfterEach
	void close() {
		this.channel.shutdownNow();
		this.port.close();
		this.engine.close();
	}

	@Test
	void overviewDescribesASingleServerToRoot() {
		open();
		put("a/1", "12345");
		put("b", "1");
		put("b", "2");
		put("c", "");
		this.engine.embedded().delete("c", TIMEOUT);
		this.engine.embedded().get("b", TIMEOUT);
		this.engine.embedded().compact(CompactionRequest.newBuilder().setRevision(3).build()).join();

		OverviewResponse overview = overview("root");

		assertThat(overview.getViewer()).isEqualTo(Viewer.newBuilder()
			.setUser("root")
			.setRoot(true)
			.addReadable(interval("", ""))
			.addWritable(interval("", ""))
			.build());
		assertThat(overview.getName()).isEqualTo("m1");
		assertThat(overview.getDurable()).isFalse();
		assertThat(overview.getLeaderId()).isEqualTo(overview.getMemberId()).isNotZero();
		assertThat(overview.getMembersList()).extracting(MemberState::getHealthy, MemberState::hasLag)
			.containsExactly(tuple(true, true));
		assertThat(overview.hasFailuresTolerated()).isTrue();
		assertThat(overview.getFailuresTolerated()).isZero();
		assertThat(overview.getWarningsList()).isEmpty();
		assertThat(List.of(overview.getRevision(), overview.getOldestRevision())).containsExactly(6L, 3L);
		assertThat(overview.getOldest().getToMillis()).isPositive();
		assertThat(List.of(overview.getKeyCount(), overview.getDataBytes())).containsExactly(2L, 10L);
		assertThat(overview.getResources().getQuotaBytes()).isEqualTo(2L << 30);
		assertThat(overview.getResources().getStoreHeapBytes()).isPositive();
		assertThat(overview.getSettings()).isEqualTo(Settings.newBuilder()
			.setKeepaliveMinTimeMillis(5_000)
			.setKeepalivePermitWithoutStream(true)
			.setKeepaliveIntervalMillis(7_200_000)
			.setKeepaliveTimeoutMillis(20_000)
			.build());
		// As in etcd, the compaction also counts as a range.
		assertThat(overview.getActivity())
			.isEqualTo(Activity.newBuilder().setRangeCount(2).setPutCount(4).setDeleteCount(1).build());
		load("");
		assertThat(overview("root").getActivity()).isEqualTo(overview.getActivity());
	}

	@Test
	void restrictedUserOnlyLearnsAboutItsKeys() {
		open();
		put("a/1", "12345");
		put("b", "1");

		OverviewResponse overview = overview("alice");

		assertThat(overview.getViewer().getUser()).isEqualTo("alice");
		assertThat(overview.getViewer().getRoot()).isFalse();
		assertThat(overview.getViewer().getReadableList()).containsExactly(interval("a/", "a0"));
		assertThat(overview.getViewer().getWritableList()).containsExactly(interval("a/w/", "a/w0"));
		assertThat(List.of(overview.getKeyCount(), overview.getDataBytes())).containsExactly(1L, 8L);
		assertThat(overview.hasResources()).isFalse();
		assertThat(overview.hasSettings()).isFalse();
		assertThat(overview.hasActivity()).isFalse();
		assertThatExceptionOfType(StatusRuntimeException.class)
			.isThrownBy(() -> InspectGrpc.newBlockingStub(as("alice")).load(LoadRequest.getDefaultInstance()))
			.satisfies((ex) -> assertThat(ex.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED));
		put("a/2", "");
		assertThat(load("").getBusyList()).as("sampled for a restricted user").isEmpty();
	}

	@Test
	void overviewAndLoadDoNotShareTheThreadOfTheMetrics() {
		open();
		CompletableFuture<String> release = new CompletableFuture<>();
		try {
			assertThatExceptionOfType(RejectedExecutionException.class).isThrownBy(() -> {
				while (!release.isDone()) {
					this.engine.workers().scrapes().execute(release::join);
				}
			});
			assertThat(overview("alice").getName()).isEqualTo("m1");
			assertThat(load("").getWatcherCount()).isZero();
		}
		finally {
			release.complete("");
		}
	}

	@Test
	void tooDeepTxnIsRefusedWhileRequestsAreSampled() {
		open();
		TxnRequest txn = TxnRequest.getDefaultInstance();
		for (int i = 0; i < 50_000; i++) {
			txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn)).build();
		}
		load("");

		assertThat(this.engine.embedded().txn(txn)).failsWithin(TIMEOUT)
			.withThrowableThat()
			.withMessageContaining(EtcdError.NESTED_TOO_DEEP.text());
	}

	@Test
	void failedDiskIsAWarning() {
		open();
		this.engine.failure().report("kv-apply", new StorageException("the disk has failed", null));

		OverviewResponse overview = overview("root");

		assertThat(overview.getWarningsList()).singleElement().asString().contains("the disk has failed");
		assertThat(overview.getLeaderId()).isZero();
		assertThat(overview.getFailuresTolerated()).isEqualTo(-1);
	}

	@Test
	void requestsAreOnlySampledForTenSecondsAfterAQuery() {
		open();
		put("before", "");
		assertThat(overview("root").getActivity().hasWrites()).isFalse();

		this.clock.advance(Duration.ofSeconds(9));
		put("during", "");
		Activity activity = overview("root").getActivity();
		assertThat(activity.getWrites().getP99Micros()).isPositive();
		assertThat(activity.hasReads()).isFalse();

		this.clock.advance(Duration.ofSeconds(3));
		assertThat(overview("root").getActivity().hasWrites()).isFalse();
		assertThat(load("").getBusyList()).extracting(BusyChild::getKey, BusyChild::getWriteRate)
			.containsExactly(tuple(utf8("during"), 0.1));

		this.clock.advance(Duration.ofSeconds(10));
		put("after", "");
		assertThat(load("").getBusyList()).isEmpty();
	}

	@Test
	void busyChildrenIncludeEmbeddedAndRemoteCallers() {
		open();
		load("");
		KVGrpc.KVBlockingStub remote = KVGrpc.newBlockingStub(as("root"));
		put("a/x/1", "v".repeat(1_000));
		this.engine.embedded().delete("a/x/2", TIMEOUT);
		remote.range(RangeRequest.newBuilder().setKey(utf8("a/x/1")).build());
		remote.range(RangeRequest.newBuilder().setKey(utf8("a/y")).build());
		remote.txn(TxnRequest.newBuilder()
			.addCompare(Compare.newBuilder().setKey(utf8("none")).setVersion(1))
			.addSuccess(putting("not/executed"))
			.addFailure(putting("t/1"))
			.addFailure(putting("t/2"))
			.build());
		put("k".repeat(1_000), "");
		this.clock.advance(Duration.ofSeconds(2));

		assertThat(busy("")).containsExactly(tuple("a/", true, 1.0, 1.0), tuple("t/", true, 0.0, 1.0),
				tuple("k".repeat(256), false, 0.0, 0.5));
		assertThat(busy("a/")).containsExactly(tuple("a/x/", true, 0.5, 1.0), tuple("a/y", false, 0.5, 0.0));
		assertThat(load("a/").getBusy(0).getByteRate()).isBetween(1_000.0, 1_100.0);
	}

	@Test
	void slowRequestsAreReportedWithoutValues() {
		open((options) -> options.slowApply(Duration.ofNanos(1)).slowCall(Duration.ofNanos(1)));
		KVGrpc.newBlockingStub(as("root")).put(putting("key").getRequestPut());
		this.engine.embedded().get("key", TIMEOUT);

		List<SlowRequest> slow = load("").getSlowList();

		assertThat(slow).extracting(SlowRequest::getDescription)
			.anyMatch((text) -> text.matches("A call: client=.* method=etcdserverpb.KV/Put key=\"key\" .*"))
			.anyMatch((text) -> text.startsWith("Applying a request of kind "))
			.contains("A read of kind Range")
			.noneMatch((text) -> text.contains("secret"));
		assertThat(slow).extracting(SlowRequest::getTimeMillis).isSortedAccordingTo(Comparator.reverseOrder());
	}

	@Test
	void watchersThatAreBehindComeFirst() {
		open();
		watch("root", "k".repeat(1_000), "", 1);
		await().until(() -> load("").getWatchersCount() == 1);
		watch("alice", "a/", "a0", 1);
		await().until(() -> load("").getWatchersCount() == 2);

		// More than fits into all buffers of a client that does not read.
		while (load("").getWatchers(0).getLag() < 3) {
			put("a/1", "v".repeat(256 << 10));
		}

		LoadResponse load = load("");
		assertThat(load.getWatcherCount()).isEqualTo(2);
		assertThat(load.getWatchersList())
			.extracting(WatcherState::getKey, WatcherState::getRangeEnd, WatcherState::getUser,
					(watcher) -> watcher.getLag() > 0)
			.containsExactly(tuple(utf8("a/"), utf8("a0"), "alice", true),
					tuple(utf8("k".repeat(256)), ByteString.EMPTY, "root", false));
		assertThat(load.getWatchers(0).getClient()).matches("127\\.0\\.0\\.1:\\d+");
	}

	@Test
	void atMostTwoHundredWatchersAreListed() {
		open();
		watch("root", "k", "", 201);

		await().until(() -> load("").getWatcherCount() == 201);
		assertThat(load("").getWatchersList()).hasSize(200);
	}

	/** Opens a stream that reads nothing. */
	private void watch(String user, String key, String end, int count) {
		ClientCall<WatchRequest, WatchResponse> call = as(user).newCall(WatchGrpc.getWatchMethod(),
				CallOptions.DEFAULT);
		call.start(new ClientCall.Listener<>() {
		}, new Metadata());
		for (int i = 0; i < count; i++) {
			call.sendMessage(WatchRequest.newBuilder()
				.setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8(key)).setRangeEnd(utf8(end)))
				.build());
		}
	}

	private void put(String key, String value) {
		this.engine.embedded().put(key, utf8(value), TIMEOUT);
	}

	private OverviewResponse overview(String user) {
		return InspectGrpc.newBlockingStub(as(user)).overview(OverviewRequest.getDefaultInstance());
	}

	private LoadResponse load(String prefix) {
		return InspectGrpc.newBlockingStub(as("root"))
			.load(LoadRequest.newBuilder().setPrefix(utf8(prefix)).setSeparator(utf8("/")).build());
	}

	private List<Tuple> busy(String prefix) {
		return load(prefix).getBusyList()
			.stream()
			.map((child) -> tuple(child.getKey().toStringUtf8(), child.getFolder(), child.getReadRate(),
					child.getWriteRate()))
			.toList();
	}

	private Channel as(String user) {
		Metadata headers = new Metadata();
		headers.put(USER, user);
		return ClientInterceptors.intercept(this.channel, MetadataUtils.newAttachHeadersInterceptor(headers));
	}

	private static RequestOp putting(String key) {
		return RequestOp.newBuilder()
			.setRequestPut(PutRequest.newBuilder().setKey(utf8(key)).setValue(utf8("secret")))
			.build();
	}

	private static Interval interval(String key, String end) {
		return Interval.newBuilder().setKey(utf8(key)).setRangeEnd(utf8(end)).build();
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
