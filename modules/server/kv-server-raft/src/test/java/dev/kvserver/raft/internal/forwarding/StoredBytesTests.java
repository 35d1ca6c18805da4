package dev.kvserver.raft.internal.forwarding;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmResponse;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.SearchRequest;
import dev.kvserver.proto.replicapb.LeaseKeysRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Each method that returns stored bytes waits for the memory of its response, and keeps
 * it until the client has read the response. A new method needs a request in
 * {@link #LARGE}, or a reason in {@link #SMALL}.
 * <p>
 * The test itself uses up the memory. Stalled clients would do so, too, but the server
 * ends their calls after some seconds.
 */
@Timeout(600)
class StoredBytesTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(2);

	private static final String LONG = "x".repeat(100_000);

	private static final ByteString NAME = ByteString.copyFromUtf8("name");

	private static final ByteString KEY = ByteString.copyFromUtf8("name/1");

	private static final ByteString LONG_KEY = ByteString.copyFromUtf8(LONG + "/1");

	private static final ByteString VALUE = ByteString.copyFromUtf8(LONG);

	private static final long LEASE = 1;

	private static final LeaderRequest LEADER = LeaderRequest.newBuilder().setName(NAME).build();

	/** Stores what makes the response of a method large, and returns the request. */
	private static final Map<String, Function<StoredBytesTests, Message>> LARGE = new HashMap<>();

	/** Why the responses of the other methods are small, whatever is stored. */
	private static final Map<String, String> SMALL = new HashMap<>();

	static {
		large("KV", "Range RangeStream", (test) -> test.withValue(Requests.range(KEY)));
		large("KV", "Put", (test) -> test.withValue(Requests.put(KEY, NAME, 0).toBuilder().setPrevKv(true).build()));
		large("KV", "DeleteRange", (test) -> test.withValue(Requests.delete(KEY).toBuilder().setPrevKv(true).build()));
		large("KV", "Txn", (test) -> test.withValue(
				TxnRequest.newBuilder().addSuccess(Requests.getOp(KEY)).addSuccess(Requests.deleteOp(KEY)).build()));
		large("Watch", "Watch",
				(test) -> test.withValue(WatchRequest.newBuilder()
					.setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(1))
					.build()));
		large("Election", "Leader Observe", (test) -> test.withValue(LEADER));
		large("Lease", "LeaseTimeToLive",
				(test) -> test.withKey(LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build()));
		large("Lease", "LeaseLeases", StoredBytesTests::withLeases);
		large("Leases", "Keys", (test) -> test.withKey(LeaseKeysRequest.newBuilder().setId(LEASE).build()));
		large("Auth", "UserList RoleList", (test) -> test.withUser(Empty.getDefaultInstance()));
		large("Auth", "UserGet", (test) -> test.withUser(AuthUserGetRequest.newBuilder().setName("short").build()));
		large("Auth", "RoleGet", (test) -> test.withUser(AuthRoleGetRequest.newBuilder().setRole("short").build()));
		large("Cluster", "MemberList", (test) -> test.withMember(Empty::getDefaultInstance));
		large("Cluster", "MemberAdd", (test) -> test.withMember(test::learner));
		large("Cluster", "MemberUpdate", (test) -> test.withMember(
				() -> MemberUpdateRequest.newBuilder().setID(test.addLearner()).addPeerURLs("http://host:1").build()));
		large("Cluster", "MemberRemove",
				(test) -> test.withMember(() -> MemberRemoveRequest.newBuilder().setID(test.addLearner()).build()));
		large("Maintenance", "Snapshot", (test) -> test.withValue(Empty.getDefaultInstance()));
		large("Maintenance", "Status Alarm", StoredBytesTests::withAlarms);
		large("Inspect", "Overview", (test) -> test.withMember(Empty::getDefaultInstance));
		large("Inspect", "Children History Leases Queues", (test) -> test.withKey(Empty.getDefaultInstance()));
		large("Inspect", "Search",
				(test) -> test.withKey(SearchRequest.newBuilder().setText(ByteString.copyFromUtf8("x")).build()));
		large("Inspect", "Difference",
				(test) -> test.withKey(DifferenceRequest.newBuilder().setFromRevision(1).build()));

		String header = "It only has a header and numbers";
		small("KV", "Compact", header);
		small("Lease", "LeaseGrant LeaseRevoke LeaseKeepAlive", header);
		small("Auth", "AuthEnable AuthDisable AuthStatus UserAdd UserDelete UserChangePassword UserGrantRole "
				+ "UserRevokeRole RoleAdd RoleDelete RoleGrantPermission RoleRevokePermission", header);
		small("Maintenance", "Defragment Hash HashKV MoveLeader", header);
		small("Election", "Proclaim Resign", header);
		small("Lock", "Unlock", header);
		small("Maintenance", "Downgrade", "It only has a version");
		small("Auth", "Authenticate", "The token at most repeats the name in the request");
		small("Callers", "Identify", "It only has the name of the caller");
		small("Election", "Campaign", "It only repeats the name in the request");
		small("Lock", "Lock", "It only repeats the name in the request");
		small("Inspect", "Load", "It has a limited number of shortened keys and requests");
		small("Inspect", "BackUp", "It only has the configured location, and the problems of this member");
	}

	private final KvServerOptions options = KvServerOptions.builder()
		.port(Loopback.PORT)
		.auth(AuthOptions.builder().bcryptCost(4).build())
		.build();

	private final Engine engine = Engine.open(this.options, new DataOpener(DiskOptions.DEFAULT), OwnLog.INSTANCE,
			() -> {
			});

	private final MemoryBudget memory = this.engine.memory();

	private final List<ServerServiceDefinition> services = services();

	private final KvPort port = new KvPort(Loopback.PORT, new HttpRoutes(List.of(), List.of(), () -> false, null),
			this.services, new CallMetrics(false), Http2Memory.ofClients(MemoryPlan.of(this.options), this.memory),
			new ClientMemoryLimiter(16 << 20, 0, () -> false));

	private final ManagedChannel channel = connect();

	private int learners;

	/** The peer port has all methods of the client port and of the console, and more. */
	private List<ServerServiceDefinition> services() {
		AttachedServices all = ReplicaServices.of(this.options, List::of, () -> null);
		all.attach(this.engine);
		return all.definitions();
	}

	private static void large(String service, String methods, Function<StoredBytesTests, Message> request) {
		Stream.of(methods.split(" ")).forEach((method) -> LARGE.put(service + "/" + method, request));
	}

	private static void small(String service, String methods, String reason) {
		Stream.of(methods.split(" ")).forEach((method) -> SMALL.put(service + "/" + method, reason));
	}

	/**
	 * The small window keeps an unread response in the server, and out of the sockets.
	 */
	private ManagedChannel connect() {
		this.port.start();
		return NettyChannelBuilder.forAddress(this.port.addresses().get(0))
			.usePlaintext()
			.flowControlWindow(2 << 10)
			.build();
	}

	@AfterEach
	void close() {
		this.channel.shutdownNow();
		this.port.close();
		this.engine.close();
	}

	@Test
	void eachMethodIsCovered() {
		List<String> covered = new ArrayList<>(LARGE.keySet());
		covered.addAll(SMALL.keySet());
		// It needs a learner that runs, and responds with the same code as MemberAdd.
		covered.add("Cluster/MemberPromote");
		assertThat(methods().map(StoredBytesTests::name)).containsExactlyInAnyOrderElementsOf(covered);
	}

	@Tag("integration")
	@ParameterizedTest
	@MethodSource
	void largeResponseWaitsForMemoryAndKeepsItUntilItIsRead(String method) {
		Function<StoredBytesTests, Message> request = requireNonNull(LARGE.get(method));
		Client leaving = new Client(method, request.apply(this));
		long all = useUpMemory();
		leaving.start().read();
		await(method + " to wait or to respond")
			.until(() -> this.memory.waiting() > 0 || leaving.isLarge() || leaving.status != null);
		assertThat(this.memory.waiting()).as("calls that wait for memory; the status is %s", leaving.status).isOne();
		leaving.call.cancel("The client leaves", null);
		await("the cancelled call to stop waiting").until(() -> this.memory.waiting() == 0);
		this.memory.release(all);

		Client slow = new Client(method, request.apply(this));
		useUpMemory();
		slow.start();
		await("the second call to wait for memory").until(() -> this.memory.waiting() > 0);
		this.memory.release(all);
		await("the start of the response").until(() -> slow.hasHeaders);
		await("the unread response to be counted").until(() -> this.memory.bytes() > 0);
		slow.read();
		await("a large response").until(slow::isLarge);
		slow.call.cancel("The client has read enough", null);
		await("all memory to be released").until(() -> this.memory.bytes() == 0);
	}

	static Stream<String> largeResponseWaitsForMemoryAndKeepsItUntilItIsRead() {
		return LARGE.keySet().stream().sorted();
	}

	/** These calls look at the keys of the queue, which can have large values. */
	@Test
	void locksAndCampaignsNeedNoMemoryForValues() {
		withValue(Empty.getDefaultInstance());
		grant(2);
		useUpMemory();
		assertSucceeds(new Client("Lock/Lock", LockRequest.newBuilder().setName(NAME).setLease(LEASE).build()).start());
		CampaignRequest campaign = CampaignRequest.newBuilder().setName(NAME).setLease(LEASE).setValue(VALUE).build();
		assertSucceeds(new Client("Election/Campaign", campaign).start());

		Client next = new Client("Election/Campaign", campaign.toBuilder().setLease(2).build()).start();
		await("a watch of the leader").until(() -> this.memory.waiting() > 0 || watchers() == 1);
		assertThat(this.memory.waiting()).as("calls that wait for memory").isZero();
		this.engine.embedded().delete(KEY.toStringUtf8(), TIMEOUT);
		assertSucceeds(next);
	}

	private void assertSucceeds(Client client) {
		client.read();
		await("the call to end or to wait").until(() -> this.memory.waiting() > 0 || client.status != null);
		assertThat(client.status).as("the status of a call that needs no memory").isNotNull().matches(Status::isOk);
	}

	/** An observer can have its own copy of the key. */
	@Test
	void watchedKeyOfALeaderCountsForItsObserver() {
		Client observer = new Client("Election/Observe", LEADER).start().read();
		await("a watch for the first candidate").until(() -> watchers() == 1);
		ByteString key = KEY.concat(VALUE);
		KvStore.await(this.engine.embedded().put(Requests.put(key, NAME, 0)), TIMEOUT);
		await("the leader").until(observer::isLarge);
		await("the key to be counted").until(() -> this.port.usage().openBytes() > key.size());
		KvStore.await(this.engine.embedded().deleteRange(Requests.delete(key)), TIMEOUT);
		await("the key to be released").until(() -> this.port.usage().openBytes() < key.size());
	}

	private long watchers() {
		return this.engine.watches().stats().watchers();
	}

	/** Streams whose clients read only wait if the budget is exceeded. */
	private long useUpMemory() {
		long bytes = 2 * this.memory.maxBytes();
		this.memory.take(bytes);
		return bytes;
	}

	private Stream<MethodDescriptor<?, ?>> methods() {
		return this.services.stream().flatMap((service) -> service.getServiceDescriptor().getMethods().stream());
	}

	private static String name(MethodDescriptor<?, ?> method) {
		return method.getFullMethodName().substring(method.getFullMethodName().indexOf('.') + 1);
	}

	private Message withValue(Message request) {
		return withEntry(KEY, VALUE, request);
	}

	private Message withKey(Message request) {
		return withEntry(LONG_KEY, NAME, request);
	}

	private Message withEntry(ByteString key, ByteString value, Message request) {
		if (this.engine.lessor().find(LEASE) == null) {
			grant(LEASE);
		}
		KvStore.await(this.engine.embedded().put(Requests.put(key, value, LEASE)), TIMEOUT);
		return request;
	}

	private void grant(long id) {
		KvStore.await(this.engine.embedded().leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(3_600).build()),
				TIMEOUT);
	}

	private Message withLeases() {
		while (this.engine.lessor().count() < 4_000) {
			grant(0);
		}
		return Empty.getDefaultInstance();
	}

	/** Adds a user and a role with a long name, and ones with a long content. */
	private Message withUser(Message request) {
		if (this.engine.auth().store().state().userNames().isEmpty()) {
			AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(this.channel);
			String longName = LONG.substring(0, 30_000);
			for (String name : List.of("short", longName)) {
				auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("password").build());
				auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
			}
			auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("short").setRole(longName).build());
			auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
				.setName("short")
				.setPerm(Permission.newBuilder().setKey(LONG_KEY))
				.build());
		}
		return request;
	}

	/** Gives this member a long URL, and makes room for a learner. */
	private Message withMember(Supplier<Message> request) {
		ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(this.channel);
		long own = this.engine.data().memberId();
		cluster.memberUpdate(MemberUpdateRequest.newBuilder().setID(own).addPeerURLs("http://" + LONG + ":1").build());
		for (Member member : cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersList()) {
			if (member.getIsLearner()) {
				cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(member.getID()).build());
			}
		}
		return request.get();
	}

	private long addLearner() {
		return ClusterGrpc.newBlockingStub(this.channel).memberAdd(learner()).getMember().getID();
	}

	private MemberAddRequest learner() {
		return MemberAddRequest.newBuilder()
			.setIsLearner(true)
			.addPeerURLs("http://learner:" + ++this.learners)
			.build();
	}

	private Message withAlarms() {
		for (long id = this.engine.alarms().active(AlarmType.NONE).size(); id < 1_500; id++) {
			FutureCompletion<AlarmResponse> raised = new FutureCompletion<>(AlarmResponse.class);
			this.engine.proposer()
				.propose(AlarmStore.request(AlarmRequest.AlarmAction.ACTIVATE, AlarmType.NOSPACE, ~id), raised);
			KvStore.await(raised.future(), TIMEOUT);
		}
		return Empty.getDefaultInstance();
	}

	/** A call of any method, which only reads when it is told to. */
	private final class Client extends ClientCall.Listener<Empty> {

		private final ClientCall<Message, Empty> call;

		private final Message request;

		private final AtomicLong bytes = new AtomicLong();

		private volatile boolean hasHeaders;

		private volatile @Nullable Status status;

		/** Any message can be parsed as an empty one with unknown fields. */
		Client(String method, Message request) {
			MethodDescriptor<?, ?> found = methods().filter((each) -> name(each).equals(method))
				.findAny()
				.orElseThrow();
			this.call = StoredBytesTests.this.channel.newCall(
					found.toBuilder(ProtoUtils.marshaller(request), ProtoUtils.marshaller(Empty.getDefaultInstance()))
						.build(),
					CallOptions.DEFAULT);
			this.request = request;
		}

		Client start() {
			this.call.start(this, new Metadata());
			this.call.sendMessage(this.request);
			this.call.halfClose();
			return this;
		}

		Client read() {
			this.call.request(Integer.MAX_VALUE);
			return this;
		}

		boolean isLarge() {
			return this.bytes.get() > ResponseMemory.FREE_BYTES;
		}

		@Override
		public void onHeaders(Metadata headers) {
			this.hasHeaders = true;
		}

		@Override
		public void onMessage(Empty response) {
			this.bytes.addAndGet(response.getSerializedSize());
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			this.status = status;
		}

	}

}
