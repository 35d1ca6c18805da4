package dev.kvserver.conformance.cases;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import dev.kvserver.conformance.cases.Recorder.Answer;
import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.differential.Differences;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.StorageVersions;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.conformance.watch.WatchConnection;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthStatusRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DowngradeRequest;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberAddResponse;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.testing.Ports;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * The same calls to three members of etcd and to three of this server.
 */
class MembersCasesTests {

	private static final long UNKNOWN = 4711;

	private static final long LEASE = 7;

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final RangeRequest READ = RangeRequest.newBuilder().setKey(KEY).build();

	private static final RangeRequest SERIALIZABLE_READ = READ.toBuilder().setSerializable(true).build();

	private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).setValue(KEY).build();

	private static final int MEMBERS = 3;

	private static final HttpClient HTTP = HttpClient.newHttpClient();

	private final String network = Ports.reserveNetwork();

	private final List<Answer> answers = new ArrayList<>();

	@Test
	@Tag("real-etcd")
	void fourthMemberIsAddedPromotedAndRemoved() {
		compare((cluster) -> {
			int leader = cluster.leader();
			int follower = (leader + 1) % MEMBERS;
			// A learner may lack a tenth of the log, which must be more than a few
			// entries.
			for (int i = 0; i < 50; i++) {
				at(cluster, leader).ask(KVGrpc.getPutMethod(), PUT);
			}
			for (int member : List.of(leader, follower)) {
				states(cluster, member);
			}
			Member added = ((MemberAddResponse) at(cluster, follower).askUntilDone(ClusterGrpc.getMemberAddMethod(),
					addition(peerUrl(3), true)))
				.getMember();
			for (int member : List.of(leader, follower)) {
				besideALearner(cluster, member, added);
			}
			cluster.launch(List.of(MEMBERS));
			awaitMembers(cluster, MEMBERS + 1);
			learner(cluster, 3);
			MemberPromoteRequest promotion = MemberPromoteRequest.newBuilder().setID(added.getID()).build();
			at(cluster, follower).askUntilDone(ClusterGrpc.getMemberPromoteMethod(), promotion);
			at(cluster, leader).ask(ClusterGrpc.getMemberPromoteMethod(), promotion);
			await("the vote").until(() -> !cluster.status(3).getIsLearner());
			states(cluster, 3);
			update(cluster, follower, added);
			MemberRemoveRequest removal = MemberRemoveRequest.newBuilder().setID(added.getID()).build();
			at(cluster, follower).askUntilDone(ClusterGrpc.getMemberRemoveMethod(), removal);
			at(cluster, leader).ask(ClusterGrpc.getMemberRemoveMethod(), removal);
			at(cluster, leader).ask(ClusterGrpc.getMemberPromoteMethod(), promotion);
			states(cluster, follower);
		});
	}

	private void states(ProcessCluster<?> cluster, int member) {
		at(cluster, member).ask(KVGrpc.getPutMethod(), PUT);
		at(cluster, member)
			.askAll(List.of(Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
					Call.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
					Call.of(ClusterGrpc.getMemberListMethod(),
							MemberListRequest.newBuilder().setLinearizable(true).build()),
					Call.of(KVGrpc.getRangeMethod(), READ)));
		health(cluster, member);
	}

	private static MemberAddRequest addition(String url, boolean learner) {
		return MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(learner).build();
	}

	/** One after the other, since etcd drops changes of members during another one. */
	private void besideALearner(ProcessCluster<?> cluster, int member, Member learner) {
		for (Call call : List.of(
				Call.of(ClusterGrpc.getMemberListMethod(),
						MemberListRequest.newBuilder().setLinearizable(true).build()),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition("http://127.0.0.1:1", true)),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition(peerUrl(0), false)),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition("nonsense", false)),
				Call.of(ClusterGrpc.getMemberPromoteMethod(),
						MemberPromoteRequest.newBuilder().setID(learner.getID()).build()),
				Call.of(ClusterGrpc.getMemberPromoteMethod(),
						MemberPromoteRequest.newBuilder().setID(cluster.id(0)).build()),
				Call.of(ClusterGrpc.getMemberPromoteMethod(), MemberPromoteRequest.newBuilder().setID(UNKNOWN).build()),
				Call.of(ClusterGrpc.getMemberRemoveMethod(), MemberRemoveRequest.newBuilder().setID(UNKNOWN).build()),
				Call.of(MaintenanceGrpc.getMoveLeaderMethod(),
						MoveLeaderRequest.newBuilder().setTargetID(learner.getID()).build()))) {
			at(cluster, member).ask(call);
		}
	}

	/** Sends what a learner refuses, and what it does not. */
	private void learner(ProcessCluster<?> cluster, int learner) {
		await("the learner's data")
			.until(() -> cluster.connection(learner).run(Call.of(KVGrpc.getRangeMethod(), SERIALIZABLE_READ)).isOk());
		at(cluster, learner)
			.askAll(List.of(Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
					Call.of(KVGrpc.getRangeMethod(), SERIALIZABLE_READ), Call.of(KVGrpc.getRangeMethod(), READ),
					Call.of(KVGrpc.getPutMethod(), PUT),
					Call.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
					Call.of(LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(60).build()),
					Call.of(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance()),
					Call.of(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance())));
		health(cluster, learner);
	}

	private void update(ProcessCluster<?> cluster, int member, Member updated) {
		String url = updated.getPeerURLs(0);
		for (List<String> urls : List.of(List.of(url, "http://127.0.0.1:1"), List.of(url), List.of(peerUrl(0)))) {
			at(cluster, member).ask(ClusterGrpc.getMemberUpdateMethod(),
					MemberUpdateRequest.newBuilder().setID(updated.getID()).addAllPeerURLs(urls).build());
		}
		at(cluster, member).ask(ClusterGrpc.getMemberUpdateMethod(),
				MemberUpdateRequest.newBuilder().setID(UNKNOWN).addPeerURLs(url).build());
	}

	@Test
	@Tag("more-clients")
	void leadershipIsMoved() {
		compare((cluster) -> {
			int leader = cluster.leader();
			int follower = (leader + 1) % MEMBERS;
			for (int member : List.of(follower, leader)) {
				for (long target : List.of(UNKNOWN, 0L, cluster.id(leader))) {
					at(cluster, member).ask(MaintenanceGrpc.getMoveLeaderMethod(),
							MoveLeaderRequest.newBuilder().setTargetID(target).build());
				}
			}
			MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(cluster.id(follower)).build();
			at(cluster, follower).ask(MaintenanceGrpc.getMoveLeaderMethod(), move);
			at(cluster, leader).ask(MaintenanceGrpc.getMoveLeaderMethod(), move);
			assertThat(cluster.leader()).isEqualTo(follower);
			at(cluster, leader).ask(MaintenanceGrpc.getMoveLeaderMethod(), move);
			states(cluster, leader);
		});
	}

	@Test
	@Tag("more-clients")
	void lastMemberRefusesWhatNeedsAMajority() {
		compare((cluster) -> {
			int leader = cluster.leader();
			int left = (leader + 1) % MEMBERS;
			int other = (leader + 2) % MEMBERS;
			long otherId = cluster.id(other);
			long ownId = cluster.id(left);
			at(cluster, left).ask(KVGrpc.getPutMethod(), PUT);
			at(cluster, left).ask(LeaseGrpc.getLeaseGrantMethod(),
					LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(5_000).build());
			cluster.killAllBut(left);
			at(cluster, left).askAll(changes(ownId, otherId));
			at(cluster, left).askAll(requests());
			health(cluster, left);
			watches(cluster, left);
		});
	}

	/**
	 * Without changes that etcd only ends at the deadline of the client: the removal of
	 * members that are stopped, and updates.
	 */
	private static List<Call> changes(long ownId, long otherId) {
		return List.of(Call.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
				Call.of(ClusterGrpc.getMemberListMethod(),
						MemberListRequest.newBuilder().setLinearizable(true).build()),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition("http://127.0.0.1:1", false)),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition("http://127.0.0.1:1", true)),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition("nonsense", false)),
				Call.of(ClusterGrpc.getMemberRemoveMethod(), MemberRemoveRequest.newBuilder().setID(ownId).build()),
				Call.of(ClusterGrpc.getMemberPromoteMethod(), MemberPromoteRequest.newBuilder().setID(ownId).build()),
				Call.of(MaintenanceGrpc.getMoveLeaderMethod(),
						MoveLeaderRequest.newBuilder().setTargetID(otherId).build()));
	}

	private static List<Call> requests() {
		return List.of(Call.of(KVGrpc.getPutMethod(), PUT), Call.of(KVGrpc.getRangeMethod(), READ),
				Call.of(KVGrpc.getRangeMethod(), SERIALIZABLE_READ),
				Call.of(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder().setKey(KEY).build()),
				Call.of(KVGrpc.getTxnMethod(),
						TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PUT)).build()),
				Call.of(KVGrpc.getTxnMethod(),
						TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(READ)).build()),
				Call.of(KVGrpc.getTxnMethod(),
						TxnRequest.newBuilder()
							.addSuccess(RequestOp.newBuilder().setRequestRange(SERIALIZABLE_READ))
							.build()),
				Call.of(KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(1).build()),
				Call.of(LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(60).build()),
				Call.of(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(LEASE).build()),
				Call.of(LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.newBuilder().setID(LEASE).build()),
				Call.of(LeaseGrpc.getLeaseTimeToLiveMethod(), LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build()),
				Call.of(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance()),
				Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
				Call.of(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance()),
				Call.of(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()),
				Call.of(MaintenanceGrpc.getAlarmMethod(),
						AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE).setAlarm(AlarmType.NOSPACE).build()),
				Call.of(MaintenanceGrpc.getDowngradeMethod(), DowngradeRequest.newBuilder().setVersion("3.6").build()),
				Call.of(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance()),
				Call.of(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance()),
				Call.of(AuthGrpc.getUserAddMethod(),
						AuthUserAddRequest.newBuilder().setName("user").setPassword("secret").build()));
	}

	/** Only calls with the header {@code hasleader} are refused. */
	private void watches(ProcessCluster<?> cluster, int member) {
		for (Call call : List.of(Call.of(KVGrpc.getRangeMethod(), SERIALIZABLE_READ),
				Call.of(KVGrpc.getPutMethod(), PUT))) {
			at(cluster, member).ask(call, "hasleader", new byte[] { 't', 'r', 'u', 'e' });
		}
		try (WatchConnection watch = new WatchConnection(cluster.connection(member).channel())) {
			watch.create(WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(1).build());
			assertThat(watch.await((response) -> response.getEventsCount() > 0, 1, Duration.ofMinutes(1))).isNotNull();
			List<WatchResponse> responses = watch.take((any) -> true);
			at(cluster, member).keep("watch", responses);
		}
	}

	private void compare(Consumer<ProcessCluster<?>> scenario) {
		assumeThat(EtcdBinary.reference().isAtLeast(3, 7)).isTrue();
		List<Answer> left = play(EtcdProcess::member, scenario);
		List<Answer> right = play(Candidates::member, scenario);
		List<String> differences = new ArrayList<>();
		for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
			Answer expected = left.get(i);
			List<String> found = Differences.between(expected.call(), expected.outcome(), right.get(i).outcome());
			if (!found.isEmpty()) {
				differences.add(i + " " + expected.what() + "\n  " + String.join("\n  ", found));
			}
		}
		assertThat(differences).isEmpty();
		assertThat(right).hasSameSizeAs(left);
	}

	/** Runs a scenario on three members, to which it can add a fourth. */
	private List<Answer> play(Kind kind, Consumer<ProcessCluster<?>> scenario) {
		this.answers.clear();
		try (ProcessCluster<?> cluster = new ProcessCluster<>(MEMBERS + 1, (member) -> newMember(kind, member))) {
			cluster.start(cluster.all().subList(0, MEMBERS));
			awaitMembers(cluster, MEMBERS);
			scenario.accept(cluster);
			return List.copyOf(this.answers);
		}
	}

	private ServerUnderTest newMember(Kind kind, int member) {
		String peers = IntStream.range(0, Math.max(MEMBERS, member + 1))
			.mapToObj((each) -> "m" + each + "=" + peerUrl(each))
			.collect(Collectors.joining(","));
		return kind.member("m" + member, this.network + (member + 1), peers, member >= MEMBERS);
	}

	private String peerUrl(int member) {
		return "http://" + this.network + (member + 1) + ":2380";
	}

	/** Waits for the client URLs and the version that the compared responses contain. */
	private static void awaitMembers(ProcessCluster<?> cluster, int count) {
		// A learner does not list members.
		for (int member = 0; member < MEMBERS; member++) {
			ClusterGrpc.ClusterBlockingStub stub = ClusterGrpc.newBlockingStub(cluster.connection(member).channel());
			await("client URLs").ignoreException(StatusRuntimeException.class)
				.until(() -> stub.memberList(MemberListRequest.getDefaultInstance())
					.getMembersList()
					.stream()
					.filter((other) -> other.getClientURLsCount() > 0)
					.count() == count);
		}
		IntStream.range(0, count).forEach((member) -> StorageVersions.await(cluster.connection(member), "3.7.0"));
	}

	private Recorder at(ProcessCluster<?> cluster, int member) {
		return new Recorder(cluster.connection(member), this.answers);
	}

	/**
	 * Keeps the status and the content of the pages about the health of a member. The
	 * checks are in no order, since etcd walks a hash map. The explanation that only this
	 * server adds is left out.
	 */
	private void health(ProcessCluster<?> cluster, int member) {
		for (String path : List.of("/health", "/health?serializable=true", "/livez?verbose", "/readyz?verbose",
				"/readyz")) {
			HttpRequest request = HttpRequest
				.newBuilder(URI.create("http://127.0.0.1:" + cluster.member(member).port() + path))
				.build();
			HttpResponse<String> response = HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
			String body = response.body()
				.replaceAll("\\[-]server failed: .*\n", "")
				.lines()
				.sorted()
				.collect(Collectors.joining("\n"));
			at(cluster, member).keep(path, List.of(StringValue.of(response.statusCode() + " " + body)));
		}
	}

	/** Creates the members of a cluster. */
	@FunctionalInterface
	interface Kind {

		ServerUnderTest member(String name, String host, String initialCluster, boolean joining);

	}

}
