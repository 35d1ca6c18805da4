package dev.kvserver.conformance.cases;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.attack.RawCall;
import dev.kvserver.conformance.cases.Recorder.Answer;
import dev.kvserver.conformance.differential.Differences;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * The same calls to three members of etcd and to three of this server.
 */
@Tag("real-etcd")
class MembersCasesTests {

	private static final long UNKNOWN = 4711;

	private static final long LEASE = 7;

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final RangeRequest READ = RangeRequest.newBuilder().setKey(KEY).build();

	private static final RangeRequest SERIALIZABLE_READ = READ.toBuilder().setSerializable(true).build();

	private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).setValue(KEY).build();

	@Test
	void fourthMemberIsAddedPromotedAndRemoved() {
		compare((cluster) -> {
			int leader = cluster.leader();
			int follower = (leader + 1) % RecordedCluster.MEMBERS;
			// A learner may lack a tenth of the log, which must be more than a few
			// entries.
			for (int i = 0; i < 50; i++) {
				cluster.ask(leader, KVGrpc.getPutMethod(), PUT);
			}
			for (int member : List.of(leader, follower)) {
				states(cluster, member);
			}
			Member added = ((MemberAddResponse) cluster.askUntilDone(follower, ClusterGrpc.getMemberAddMethod(),
					addition(cluster.peerUrl(3), true)))
				.getMember();
			for (int member : List.of(leader, follower)) {
				besideALearner(cluster, member, added);
			}
			cluster.join();
			learner(cluster, 3);
			MemberPromoteRequest promotion = MemberPromoteRequest.newBuilder().setID(added.getID()).build();
			cluster.askUntilDone(follower, ClusterGrpc.getMemberPromoteMethod(), promotion);
			cluster.ask(leader, ClusterGrpc.getMemberPromoteMethod(), promotion);
			await("the vote").until(() -> !cluster.status(3).getIsLearner());
			states(cluster, 3);
			update(cluster, follower, added);
			MemberRemoveRequest removal = MemberRemoveRequest.newBuilder().setID(added.getID()).build();
			cluster.askUntilDone(follower, ClusterGrpc.getMemberRemoveMethod(), removal);
			cluster.ask(leader, ClusterGrpc.getMemberRemoveMethod(), removal);
			cluster.ask(leader, ClusterGrpc.getMemberPromoteMethod(), promotion);
			states(cluster, follower);
		});
	}

	private static void states(RecordedCluster cluster, int member) {
		cluster.ask(member, KVGrpc.getPutMethod(), PUT);
		cluster.askAll(member,
				List.of(Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
						Call.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
						Call.of(ClusterGrpc.getMemberListMethod(),
								MemberListRequest.newBuilder().setLinearizable(true).build()),
						Call.of(KVGrpc.getRangeMethod(), READ)));
		cluster.health(member);
	}

	private static MemberAddRequest addition(String url, boolean learner) {
		return MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(learner).build();
	}

	/** One after the other, since etcd drops changes of members during another one. */
	private static void besideALearner(RecordedCluster cluster, int member, Member learner) {
		for (Call call : List.of(
				Call.of(ClusterGrpc.getMemberListMethod(),
						MemberListRequest.newBuilder().setLinearizable(true).build()),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition("http://127.0.0.1:1", true)),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition(cluster.peerUrl(0), false)),
				Call.of(ClusterGrpc.getMemberAddMethod(), addition("nonsense", false)),
				Call.of(ClusterGrpc.getMemberPromoteMethod(),
						MemberPromoteRequest.newBuilder().setID(learner.getID()).build()),
				Call.of(ClusterGrpc.getMemberPromoteMethod(),
						MemberPromoteRequest.newBuilder().setID(cluster.id(0)).build()),
				Call.of(ClusterGrpc.getMemberPromoteMethod(), MemberPromoteRequest.newBuilder().setID(UNKNOWN).build()),
				Call.of(ClusterGrpc.getMemberRemoveMethod(), MemberRemoveRequest.newBuilder().setID(UNKNOWN).build()),
				Call.of(MaintenanceGrpc.getMoveLeaderMethod(),
						MoveLeaderRequest.newBuilder().setTargetID(learner.getID()).build()))) {
			cluster.ask(member, call);
		}
	}

	/** Sends what a learner refuses, and what it does not. */
	private static void learner(RecordedCluster cluster, int learner) {
		await("the learner's data")
			.until(() -> cluster.connection(learner).run(Call.of(KVGrpc.getRangeMethod(), SERIALIZABLE_READ)).isOk());
		cluster.askAll(learner,
				List.of(Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
						Call.of(KVGrpc.getRangeMethod(), SERIALIZABLE_READ), Call.of(KVGrpc.getRangeMethod(), READ),
						Call.of(KVGrpc.getPutMethod(), PUT),
						Call.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
						Call.of(LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(60).build()),
						Call.of(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance()),
						Call.of(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance())));
		cluster.health(learner);
	}

	private static void update(RecordedCluster cluster, int member, Member updated) {
		String url = updated.getPeerURLs(0);
		for (List<String> urls : List.of(List.of(url, "http://127.0.0.1:1"), List.of(url),
				List.of(cluster.peerUrl(0)))) {
			cluster.ask(member, ClusterGrpc.getMemberUpdateMethod(),
					MemberUpdateRequest.newBuilder().setID(updated.getID()).addAllPeerURLs(urls).build());
		}
		cluster.ask(member, ClusterGrpc.getMemberUpdateMethod(),
				MemberUpdateRequest.newBuilder().setID(UNKNOWN).addPeerURLs(url).build());
	}

	@Test
	void leadershipIsMoved() {
		compare((cluster) -> {
			int leader = cluster.leader();
			int follower = (leader + 1) % RecordedCluster.MEMBERS;
			for (int member : List.of(follower, leader)) {
				for (long target : List.of(UNKNOWN, 0L, cluster.id(leader))) {
					cluster.ask(member, MaintenanceGrpc.getMoveLeaderMethod(),
							MoveLeaderRequest.newBuilder().setTargetID(target).build());
				}
			}
			MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(cluster.id(follower)).build();
			cluster.ask(follower, MaintenanceGrpc.getMoveLeaderMethod(), move);
			cluster.ask(leader, MaintenanceGrpc.getMoveLeaderMethod(), move);
			assertThat(cluster.leader()).isEqualTo(follower);
			cluster.ask(leader, MaintenanceGrpc.getMoveLeaderMethod(), move);
			states(cluster, leader);
		});
	}

	@Test
	void lastMemberRefusesWhatNeedsAMajority() {
		compare((cluster) -> {
			int leader = cluster.leader();
			int left = (leader + 1) % RecordedCluster.MEMBERS;
			int other = (leader + 2) % RecordedCluster.MEMBERS;
			long otherId = cluster.id(other);
			long ownId = cluster.id(left);
			cluster.ask(left, KVGrpc.getPutMethod(), PUT);
			cluster.ask(left, LeaseGrpc.getLeaseGrantMethod(),
					LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(5_000).build());
			cluster.kill(leader);
			cluster.kill(other);
			await("the loss of the leader").until(() -> cluster.status(left).getLeader() == 0);
			cluster.askAll(left, changes(ownId, otherId));
			cluster.askAll(left, requests());
			cluster.health(left);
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
	private static void watches(RecordedCluster cluster, int member) {
		for (Call call : List.of(Call.of(KVGrpc.getRangeMethod(), SERIALIZABLE_READ),
				Call.of(KVGrpc.getPutMethod(), PUT))) {
			cluster.keep(call,
					RawCall.run(cluster.connection(member), call, "hasleader", new byte[] { 't', 'r', 'u', 'e' }));
		}
		try (WatchConnection watch = new WatchConnection(cluster.connection(member).channel())) {
			watch.create(WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(1).build());
			assertThat(watch.await((response) -> response.getEventsCount() > 0, 1, Duration.ofMinutes(1))).isNotNull();
			List<WatchResponse> responses = watch.take((any) -> true);
			cluster.keep("watch", responses);
		}
	}

	private static void compare(Consumer<RecordedCluster> scenario) {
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

	private static List<Answer> play(RecordedCluster.Kind kind, Consumer<RecordedCluster> scenario) {
		try (RecordedCluster cluster = new RecordedCluster(kind)) {
			scenario.accept(cluster);
			return cluster.answers();
		}
	}

}
