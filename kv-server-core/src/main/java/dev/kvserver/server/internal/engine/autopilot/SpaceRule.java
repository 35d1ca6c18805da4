package dev.kvserver.server.internal.engine.autopilot;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.log.Completion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a cluster take writes while a majority of its voters runs and has space.
 * <p>
 * In etcd, each member that is short of space raises the alarm NOSPACE for all. Here it
 * only reports that, and stores the writes of the others for as long as it can. The
 * leader raises the alarm as soon as it needs such a member for its majority, so that
 * there is space left for deletions. That alarm belongs to no member, so each later
 * leader ends it, and leaves the alarms of clients alone. Not thread-safe.
 */
final class SpaceRule {

	private static final Logger logger = LoggerFactory.getLogger(SpaceRule.class);

	private static final AlarmMember ALARM = AlarmMember.newBuilder().setAlarm(AlarmType.NOSPACE).build();

	/** A leadership transfer blocks writes, so it is attempted only once per term. */
	private long handedOverTerm;

	/**
	 * Raises or ends the alarm if this member leads. Does not wait for the result.
	 * @return whether the next survey should follow soon, since the alarm may be near
	 */
	boolean enforce(Survey survey, @Nullable Engine engine) {
		if (engine == null || !Survey.leads(survey.self())) {
			return false;
		}
		boolean raised = engine.alarms().isStored(ALARM);
		boolean enough = majorityHasSpace(survey);
		if (!raised && stopsWrites(survey)) {
			propose(AlarmAction.ACTIVATE, survey, engine);
		}
		else if (raised && enough) {
			propose(AlarmAction.DEACTIVATE, survey, engine);
		}
		else if (enough && !hasSpace(survey.self()) && this.handedOverTerm != survey.self().getTerm()) {
			handOver(survey, engine);
		}
		return !raised && isAnyVoterShort(survey);
	}

	/** Names the members that are short of space; empty if there are none. */
	static String warning(Survey survey) {
		String members = survey.members()
			.stream()
			.map(survey::running)
			.filter(Objects::nonNull)
			.filter((each) -> !hasSpace(each))
			.map((each) -> each.getPlace().getName() + " is short of " + each.getShortage())
			.sorted()
			.collect(Collectors.joining(", "));
		if (members.isEmpty()) {
			return "";
		}
		return members + (stopsWrites(survey) ? ". Writes that need space are rejected until" : ". Writes go on while")
				+ " a majority of the voters runs and has space";
	}

	static boolean hasSpace(ReplicaState replica) {
		return replica.getShortage().isEmpty();
	}

	private static boolean stopsWrites(Survey survey) {
		return isAnyVoterShort(survey) && !majorityHasSpace(survey);
	}

	private static boolean isAnyVoterShort(Survey survey) {
		return !runningVoters(survey).stream().allMatch(SpaceRule::hasSpace);
	}

	private static boolean majorityHasSpace(Survey survey) {
		long voters = survey.members().stream().filter((member) -> !member.getIsLearner()).count();
		return runningVoters(survey).stream().filter(SpaceRule::hasSpace).count() > voters / 2;
	}

	private static List<ReplicaState> runningVoters(Survey survey) {
		return survey.members()
			.stream()
			.filter((member) -> !member.getIsLearner())
			.map(survey::running)
			.filter(Objects::nonNull)
			.toList();
	}

	private static void propose(AlarmAction action, Survey survey, Engine engine) {
		engine.consensus()
			.proposerOfLeader(survey.self().getTerm())
			.propose(AlarmStore.request(action, ALARM.getAlarm(), 0), Completion.of((response) -> {
			}, (failure) -> logger.debug("The alarm NOSPACE could not be changed. This is tried again", failure)));
	}

	/** Transfers leadership before a full disk can fail the writes in progress. */
	private void handOver(Survey survey, Engine engine) {
		ReplicaState next = runningVoters(survey).stream()
			.filter((each) -> hasSpace(each) && each.getServing())
			.max(Comparator.comparingLong(ReplicaState::getAppliedIndex))
			.orElse(null);
		if (next != null) {
			this.handedOverTerm = survey.self().getTerm();
			logger.info("This member is short of {}, and hands its leadership over to {}", survey.self().getShortage(),
					next.getPlace().getName());
			engine.consensus().transferLeadership(next.getMemberId(), Completion.of((response) -> {
			}, (failure) -> logger.warn("The leadership could not be handed over: {}", failure.getMessage())));
		}
	}

}
