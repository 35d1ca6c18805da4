package dev.kvserver.console.internal;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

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
 * What a member knows about its cluster. An autopilot asks all members. Without it, the
 * leader knows who responds to it, and a follower knows to whom it is connected. Members
 * probe their connections, so those to a frozen member also end.
 */
final class MemberStates {

	private MemberStates() {
	}

	/**
	 * Sets the fields about the cluster; {@code hasAutopilot} is null without autopilot.
	 * Adds the warning about missing members that an autopilot would give.
	 */
	static void describe(KvServerStatus status, @Nullable KvClusterStatus hasAutopilot, KvFormatStatus formats,
			OverviewResponse.Builder response) {
		response.setClusterId(status.clusterId())
			.setLeaderId(status.leaderId())
			.setTerm(status.term())
			.setFormatLevel(formats.level());
		for (Member member : status.members()) {
			MemberState.Builder state = (hasAutopilot != null) ? polled(member, hasAutopilot) : known(member, status);
			if (!state.hasHealthy()) {
				state.setHealthy(responds(member.getID(), status, formats));
			}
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
		else {
			response.setFailuresTolerated(failuresTolerated(response.getMembersList()));
		}
		if (hasAutopilot == null && !response.getMembersList().stream().allMatch(MemberState::getHealthy)) {
			response.addWarnings(warning(response.getMembersList(), response.getFailuresTolerated()));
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
		Long lag = status.lags().get(member.getID());
		if (lag != null || self) {
			state.setLag((lag != null) ? lag : 0);
		}
		return state;
	}

	private static boolean responds(long id, KvServerStatus status, KvFormatStatus formats) {
		// The build of a member is only known while it is connected.
		Set<Long> responding = status.responding().isEmpty() ? formats.members().keySet() : status.responding();
		return id == status.memberId() || responding.contains(id);
	}

	private static int failuresTolerated(List<MemberState> members) {
		List<MemberState> voters = members.stream().filter((state) -> !state.getMember().getIsLearner()).toList();
		int responding = (int) voters.stream().filter(MemberState::getHealthy).count();
		return Math.max(-1, responding - (voters.size() / 2 + 1));
	}

	private static String warning(List<MemberState> members, int tolerated) {
		String missing = members.stream()
			.filter((state) -> !state.getHealthy())
			.map(MemberState::getMember)
			.map((member) -> member.getName().isEmpty() ? String.join(", ", member.getPeerURLsList())
					: member.getName())
			.collect(Collectors.joining(", "));
		String effect = switch (tolerated) {
			case -1 -> "Writes need a majority of the voting members, and a leader";
			case 0 -> "The cluster can bear no further failure";
			case 1 -> "The cluster can bear 1 more failure";
			default -> "The cluster can bear " + tolerated + " more failures";
		};
		// Without a majority, members can be neither removed nor added.
		String ifLost = (tolerated < 0) ? "follow \"A lost majority\" in the manual (docs/operate/recovery.md)"
				: "remove it and add a new member";
		return "This member gets no response from " + missing + ". " + effect + ". Start what is down, or " + ifLost
				+ " if its data is lost";
	}

}
