package dev.kvserver.raft.internal.autopilot;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.slf4j.Logger;

/**
 * Executes the steps of a {@link MembershipPlanner}, with the same checks as for a
 * client's membership changes.
 */
final class MemberChanges {

	private static final Logger logger = LimitedLogger.withoutLimits(MemberChanges.class);

	private static final int TIMEOUT_SECONDS = 10;

	private MemberChanges() {
	}

	/** Finds an alarm of a removed member, which can no longer disarm it itself. */
	static Optional<MembershipPlanner.Step> orphanedAlarm(Engine engine) {
		return engine.alarms()
			.active(AlarmType.NOSPACE)
			.stream()
			.filter((alarm) -> engine.membership().removed().contains(alarm.getMemberID()))
			.findFirst()
			.map((alarm) -> new MembershipPlanner.Step(MembershipPlanner.Action.DISARM,
					Member.newBuilder().setID(alarm.getMemberID()).build(), "which was removed"));
	}

	/**
	 * Executes a step. Blocks until it has taken effect.
	 * @return why it has failed, empty if it has not
	 */
	static String take(MembershipPlanner.Step step, Engine engine) {
		Consensus consensus = engine.consensus();
		InternalRaftRequest request = request(step);
		try {
			await((done) -> consensus.callLeader(LeaderCall.MAY_CHANGE_MEMBERS, request, done));
			logger.info("The autopilot {}", describe(step));
			await((done) -> consensus.proposer().propose(request, done));
			if (step.member().getID() != engine.data().memberId()) {
				await((done) -> consensus.callLeader(LeaderCall.AWAIT_VOTERS, Empty.getDefaultInstance(), done));
			}
			return "";
		}
		catch (CompletionException ex) {
			return "The autopilot %s, but that has failed so far: %s".formatted(describe(step), ex.getCause());
		}
	}

	private static InternalRaftRequest request(MembershipPlanner.Step step) {
		Member member = step.member();
		InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
		return switch (step.action()) {
			case ADD -> {
				List<String> urls = EtcdUrl.ofMember(member.getPeerURLsList());
				long id = MemberIdentity.ofAddedMember(urls, Instant.now().getEpochSecond());
				yield request.setMemberAdd(Member.newBuilder().setID(id).addAllPeerURLs(urls).setIsLearner(true))
					.build();
			}
			case PROMOTE -> Membership.promotion(member.getID());
			case REMOVE -> request.setMemberRemove(MemberRemoveRequest.newBuilder().setID(member.getID())).build();
			case UPDATE -> request
				.setMemberUpdate(
						MemberUpdateRequest.newBuilder().setID(member.getID()).addAllPeerURLs(member.getPeerURLsList()))
				.build();
			case DISARM -> AlarmStore.request(AlarmRequest.AlarmAction.DEACTIVATE, AlarmType.NOSPACE, member.getID());
		};
	}

	private static String describe(MembershipPlanner.Step step) {
		String member = ClusterReport.name(step.member());
		return switch (step.action()) {
			case ADD -> "adds " + member + " " + step.reason();
			case PROMOTE -> "promotes " + member + ", " + step.reason();
			case REMOVE -> "removes " + member + ", " + step.reason();
			case UPDATE -> "moves " + member + " to " + step.member().getPeerURLsList() + ", " + step.reason();
			case DISARM -> "disarms the alarm NOSPACE of member %x, %s".formatted(step.member().getID(), step.reason());
		};
	}

	private static void await(Consumer<Completion> call) {
		FutureCompletion.of(Message.class, call).orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
	}

}
