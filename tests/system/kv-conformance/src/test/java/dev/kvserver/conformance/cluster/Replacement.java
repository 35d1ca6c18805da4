package dev.kvserver.conformance.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import io.grpc.StatusRuntimeException;

import static dev.kvserver.testing.Waiting.await;

/** Replaces a member by a new one with the same address. All methods block. */
final class Replacement {

	private final ProcessCluster<MemberProcess> cluster;

	private final int member;

	/** The member that receives the requests. */
	private final int helper;

	Replacement(ProcessCluster<MemberProcess> cluster, Dice dice, int member) {
		this.cluster = cluster;
		this.member = member;
		this.helper = dice.pick(cluster.others(member));
	}

	/**
	 * Removes the old member, and adds and starts the new one.
	 * @param learner whether it is added as a learner, and promoted as soon as possible
	 */
	void run(boolean learner) {
		run(learner, (step, change) -> change.run());
	}

	/**
	 * Like {@link #run(boolean)}, and lets the caller disturb the steps.
	 * @param learner whether the member is added as a learner
	 * @param runner must run each change, which blocks until it has succeeded
	 */
	void run(boolean learner, BiConsumer<Step, Runnable> runner) {
		runner.accept(Step.REMOVAL, this::remove);
		this.cluster.member(this.member).kill();
		this.cluster.member(this.member).loseData();
		runner.accept(Step.ADDITION, () -> add(learner));
		this.cluster.launch(List.of(this.member));
		if (learner) {
			runner.accept(Step.PROMOTION, this::promote);
		}
	}

	private void remove() {
		change("the removal", (listed) -> listed
			.ifPresent((old) -> stub().memberRemove(MemberRemoveRequest.newBuilder().setID(old.getID()).build())));
	}

	private void add(boolean learner) {
		change("the addition", (listed) -> {
			if (listed.isEmpty()) {
				stub().memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url()).setIsLearner(learner).build());
			}
		});
	}

	private void promote() {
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

	/** The changes of the members, in their order. */
	enum Step {

		REMOVAL, ADDITION, PROMOTION

	}

}
