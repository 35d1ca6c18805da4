package dev.kvserver.console.internal;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.inspectpb.MemberState;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.server.internal.shared.report.KvBuild;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;
import dev.kvserver.server.report.KvServerStatus;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows about its cluster. An autopilot asks all members. Without it, only
 * the leader knows about the others.
 */
final class MemberStates {

	private MemberStates() {
	}

	/**
	 * Sets the fields about the cluster; {@code hasAutopilot} is null without autopilot.
	 */
	static void describe(KvServerStatus status, @Nullable KvClusterStatus hasAutopilot, KvFormatStatus formats,
			OverviewResponse.Builder response) {
		response.setClusterId(status.clusterId())
			.setLeaderId(status.leaderId())
			.setTerm(status.term())
			.setFormatLevel(formats.level());
		for (Member member : status.members()) {
			MemberState.Builder state = (hasAutopilot != null) ? polled(member, hasAutopilot) : known(member, status);
			KvBuild build = formats.members().get(member.getID());
			if (build != null) {
				state.setBuild(build.version())
					.setMinLevel(build.minLevel())
					.setTargetLevel(build.targetLevel())
					.setMaxLevel(build.maxLevel());
			}
			response.addMembers((member.getID() == status.memberId()) ? state.setRevision(status.revision()) : state);
		}
		if (status.leaderId() == 0) {
			response.setFailuresTolerated(-1);
		}
		else if (hasAutopilot != null) {
			response.setFailuresTolerated(hasAutopilot.failuresTolerated());
		}
		else if (!status.responding().isEmpty()) {
			response.setFailuresTolerated(failuresTolerated(status));
		}
	}

	private static MemberState.Builder polled(Member member, KvClusterStatus hasAutopilot) {
		MemberState.Builder state = MemberState.newBuilder().setMember(member);
		MemberStatus found = find(member.getID(), hasAutopilot);
		MemberStatus leader = find(hasAutopilot.leaderId(), hasAutopilot);
		if (found != null) {
			// Any responding member counts as healthy, even if it lags or has no leader.
			state.setHealthy(found.healthy() || found.appliedIndex() > 0).setRevision(found.revision());
		}
		if (found != null && found.appliedIndex() > 0 && leader != null) {
			state.setLag(Math.max(0, leader.appliedIndex() - found.appliedIndex()));
		}
		return state;
	}

	private static @Nullable MemberStatus find(long id, KvClusterStatus hasAutopilot) {
		return hasAutopilot.members().stream().filter((member) -> member.id() == id).findFirst().orElse(null);
	}

	private static MemberState.Builder known(Member member, KvServerStatus status) {
		MemberState.Builder state = MemberState.newBuilder().setMember(member);
		boolean self = member.getID() == status.memberId();
		if (self || !status.responding().isEmpty()) {
			state.setHealthy(self || status.responding().contains(member.getID()));
		}
		Long lag = status.lags().get(member.getID());
		if (lag != null || self) {
			state.setLag((lag != null) ? lag : 0);
		}
		return state;
	}

	private static int failuresTolerated(KvServerStatus status) {
		List<Long> voters = status.members()
			.stream()
			.filter((member) -> !member.getIsLearner())
			.map(Member::getID)
			.toList();
		int responding = (int) voters.stream().filter(status.responding()::contains).count();
		return Math.max(-1, responding - (voters.size() / 2 + 1));
	}

}
