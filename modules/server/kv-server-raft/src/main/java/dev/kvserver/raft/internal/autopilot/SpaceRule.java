package dev.kvserver.raft.internal.autopilot;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets a cluster take writes while a majority of its voters runs and has space.
 * <p>
 * In etcd, each member that is short of space raises the alarm NOSPACE for all. Here, the
 * member only reports the shortage, and keeps storing writes for as long as it can. The
 * leader raises the alarm as soon as the majority depends on a member that is short of
 * space, while there is still space for deletions. That alarm has no member ID, so any
 * later leader can disarm it without touching the alarms that clients have raised.
 */
final class SpaceRule {

	private static final Logger logger = LimitedLogger.withoutLimits(SpaceRule.class);

	private static final AlarmMember ALARM = AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).build();

	private SpaceRule() {
	}

	/**
	 * Raises or disarms the alarm if this member leads. Does not wait for the result.
	 * @return whether the next poll should follow soon, since the alarm may soon be
	 * needed
	 */
	static boolean enforce(ClusterView view, @Nullable Engine engine) {
		if (engine == null || !ClusterView.leads(view.self())) {
			return false;
		}
		boolean raised = engine.alarms().isStored(ALARM);
		if (!raised && stopsWrites(view)) {
			propose(AlarmAction.ACTIVATE, view, engine);
		}
		else if (raised && majorityHasSpace(view)) {
			propose(AlarmAction.DEACTIVATE, view, engine);
		}
		return !raised && isAnyVoterOutOfSpace(view);
	}

	/** Names the members that are short of space; empty if there are none. */
	static String warning(ClusterView view) {
		String members = view.members()
			.stream()
			.map(view::running)
			.filter(Objects::nonNull)
			.filter((each) -> !hasSpace(each))
			.map((each) -> each.getPlace().getName() + " is short of " + each.getShortage())
			.sorted()
			.collect(Collectors.joining(", "));
		if (members.isEmpty()) {
			return "";
		}
		return members + (stopsWrites(view) ? ". Writes that need space are rejected until" : ". Writes go on while")
				+ " a majority of the voting members runs and has space";
	}

	static boolean hasSpace(ReplicaState replica) {
		return replica.getShortage().isEmpty();
	}

	private static boolean stopsWrites(ClusterView view) {
		return isAnyVoterOutOfSpace(view) && !majorityHasSpace(view);
	}

	private static boolean isAnyVoterOutOfSpace(ClusterView view) {
		return !runningVoters(view).stream().allMatch(SpaceRule::hasSpace);
	}

	static boolean majorityHasSpace(ClusterView view) {
		int voters = MemberLists.voters(view.members()).size();
		return runningVoters(view).stream().filter(SpaceRule::hasSpace).count() > voters / 2;
	}

	static List<ReplicaState> runningVoters(ClusterView view) {
		return MemberLists.voters(view.members()).stream().map(view::running).filter(Objects::nonNull).toList();
	}

	private static void propose(AlarmAction action, ClusterView view, Engine engine) {
		engine.consensus()
			.leaderProposer(view.self().getTerm())
			.propose(AlarmStore.request(action, ALARM.getAlarm(), 0), Completion.of((response) -> {
			}, (failure) -> logger.debug("The alarm NOSPACE could not be changed. This is tried again", failure)));
	}

}
