package dev.kvserver.conformance.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import io.grpc.StatusRuntimeException;

import static dev.kvserver.testing.Waiting.await;

/** Replaces a random member by a new one with the same address. All methods block. */
final class Replacement {

	private final ProcessCluster cluster;

	private final int member;

	/** The member that receives the requests. */
	private final int helper;

	Replacement(ProcessCluster cluster, Dice dice) {
		this.cluster = cluster;
		this.member = dice.below(ProcessCluster.MEMBERS);
		this.helper = Fault.other(this.member, dice);
	}

	/** Removes the old member, and adds and starts the new one. */
	void add(boolean learner) {
		change("the removal", (listed) -> listed
			.ifPresent((old) -> stub().memberRemove(MemberRemoveRequest.newBuilder().setID(old.getID()).build())));
		this.cluster.member(this.member).kill();
		this.cluster.member(this.member).loseData();
		change("the addition", (listed) -> {
			if (listed.isEmpty()) {
				stub().memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url()).setIsLearner(learner).build());
			}
		});
		this.cluster.start(List.of(this.member));
	}

	/** Promotes the new member. */
	void promote() {
		change("the promotion", (listed) -> {
			Member learner = listed.orElseThrow();
			if (learner.getIsLearner()) {
				stub().memberPromote(MemberPromoteRequest.newBuilder().setID(learner.getID()).build());
			}
		});
	}

	/**
	 * Repeats a change until it succeeds. The outcome of a failed request is unknown, so
	 * each attempt receives the member as it is listed now.
	 */
	private void change(String what, Consumer<Optional<Member>> attempt) {
		await(what + " of member " + this.member).until(() -> {
			try {
				attempt.accept(stub().memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
					.getMembersList()
					.stream()
					.filter((listed) -> listed.getPeerURLsList().contains(url()))
					.findFirst());
				return true;
			}
			catch (StatusRuntimeException ex) {
				return false;
			}
		});
	}

	private String url() {
		return PeerNetwork.url(this.member);
	}

	private ClusterGrpc.ClusterBlockingStub stub() {
		return ClusterGrpc.newBlockingStub(this.cluster.connection(this.helper).channel())
			.withDeadlineAfter(10, TimeUnit.SECONDS);
	}

}
