package dev.kvserver.console.internal;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.inspectpb.MemberState;
import dev.kvserver.proto.inspectpb.OverviewResponse;
import dev.kvserver.server.internal.shared.report.KvBuild;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.server.internal.shared.report.WatchStats;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;
import dev.kvserver.server.report.KvServerStatus;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What member 1 says about the voters 1 to 3 and the learner 4. */
class MemberStatesTests {

	private static final KvFormatStatus FORMATS = new KvFormatStatus(1, new KvBuild("1.0", 1, 1, 1), Map.of());

	@Test
	void leaderKnowsAllMembers() {
		Map<Long, Long> lags = Map.of(1L, 0L, 2L, 5L, 3L, 9L);

		assertThat(describe(status(1, lags, Set.of(1L, 2L, 3L)), null)).isEqualTo("1: true 0, true 5, true 9, false ?");
		assertThat(describe(status(1, lags, Set.of(1L, 2L, 4L)), null)).isEqualTo("0: true 0, true 5, false 9, true ?");
	}

	@Test
	void followerOnlyKnowsItself() {
		assertThat(describe(status(2, Map.of(1L, 3L), Set.of()), null)).isEqualTo("?: true 3, ? ?, ? ?, ? ?");
		assertThat(describe(status(0, Map.of(), Set.of()), null)).isEqualTo("-1: true 0, ? ?, ? ?, ? ?");
	}

	@Test
	void autopilotKnowsTheMembersOfItsLastPoll() {
		KvClusterStatus hasAutopilot = new Reports.KvClusterStatus(KvClusterStatus.Role.VOTER, 7, 2,
				List.of(polled(1, false, 40), polled(2, true, 100), polled(3, false, 0)), 0, false, false, List.of());

		assertThat(describe(status(2, Map.of(), Set.of()), hasAutopilot)).isEqualTo("0: true 60, true 0, false ?, ? ?");
		OverviewResponse.Builder response = OverviewResponse.newBuilder();
		MemberStates.describe(status(2, Map.of(), Set.of()), hasAutopilot, FORMATS, response);
		assertThat(response.getMembersList()).extracting(MemberState::getRevision).containsExactly(1L, 50L, 0L, 0L);
	}

	/** The failures tolerated, then health and lag of each member. */
	private static String describe(KvServerStatus status, @Nullable KvClusterStatus hasAutopilot) {
		OverviewResponse.Builder response = OverviewResponse.newBuilder();
		MemberStates.describe(status, hasAutopilot, FORMATS, response);
		return response.getMembersList()
			.stream()
			.map((state) -> text(state.hasHealthy(), state.getHealthy()) + " " + text(state.hasLag(), state.getLag()))
			.collect(Collectors.joining(", ",
					text(response.hasFailuresTolerated(), response.getFailuresTolerated()) + ": ", ""));
	}

	private static String text(boolean known, Object value) {
		return known ? value.toString() : "?";
	}

	private static KvServerStatus status(long leaderId, Map<Long, Long> lags, Set<Long> responding) {
		List<Member> members = Stream.of(1, 2, 3, 4)
			.map((id) -> Member.newBuilder().setID(id).setIsLearner(id == 4).build())
			.toList();
		return new Reports.KvServerStatus("m1", "3.7.0", 7, 1, leaderId, 1, 0, 1, 1, 1, 0, 0, members, lags, responding,
				List.of(), new Reports.Space(0, 0, 0), WatchStats.NONE, 0);
	}

	private static MemberStatus polled(long id, boolean healthy, long appliedIndex) {
		return new Reports.MemberStatus(id, "", List.of(), List.of(), false, healthy, appliedIndex, appliedIndex / 2);
	}

}
