package dev.kvserver.console.internal;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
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

	private static final KvBuild BUILD = new KvBuild("1.0", 1, 1, 1);

	@Test
	void leaderKnowsAllMembers() {
		Map<Long, Long> lags = Map.of(1L, 0L, 2L, 5L, 3L, 9L);

		assertThat(describe(status(1, lags, Set.of(1L, 2L, 3L)), null)).isEqualTo("1: true 0, true 5, true 9, false ?");
		assertThat(describe(status(1, lags, Set.of(1L, 2L, 4L)), null)).isEqualTo("0: true 0, true 5, false 9, true ?");
	}

	@Test
	void followerKnowsToWhomItIsConnected() {
		KvServerStatus status = status(2, Map.of(1L, 3L), Set.of());

		assertThat(describe(status, null, 2, 3, 4)).isEqualTo("1: true 3, true ?, true ?, true ?");
		assertThat(describe(status, null, 2, 4)).isEqualTo("0: true 3, true ?, false ?, true ?");
		assertThat(describe(status(0, Map.of(), Set.of()), null)).isEqualTo("-1: true 0, false ?, false ?, false ?");
	}

	@Test
	void warningNamesTheMissingMembersAndWhatTheClusterCanBear() {
		KvServerStatus status = status(2, Map.of(), Set.of());

		assertThat(overview(status, null, 2, 3, 4).getWarningsList()).isEmpty();
		assertThat(overview(status, null, 2, 3).getWarnings(0)).contains("from m4.", "bear 1 more failure.");
		assertThat(overview(status, null, 2).getWarnings(0)).contains("from m3, m4.", "no further failure");
		assertThat(overview(status(0, Map.of(), Set.of()), null).getWarnings(0))
			.contains("need a majority", "recovery.md")
			.doesNotContain("remove");
	}

	@Test
	void autopilotKnowsTheMembersOfItsLastPoll() {
		KvClusterStatus hasAutopilot = new Reports.KvClusterStatus(KvClusterStatus.Role.VOTER, 7, 2,
				List.of(polled(1, false, 40), polled(2, true, 100), polled(3, false, 0)), 0, false, false, List.of());

		assertThat(describe(status(2, Map.of(), Set.of()), hasAutopilot, 3, 4))
			.isEqualTo("0: true 60, true 0, false ?, true ?");
		OverviewResponse response = overview(status(2, Map.of(), Set.of()), hasAutopilot);
		assertThat(response.getWarningsList()).isEmpty();
		assertThat(response.getMembersList()).extracting(MemberState::getRevision).containsExactly(1L, 50L, 0L, 0L);
	}

	/** The failures tolerated, then health and lag of each member. */
	private static String describe(KvServerStatus status, @Nullable KvClusterStatus hasAutopilot, long... connected) {
		OverviewResponse response = overview(status, hasAutopilot, connected);
		return response.getMembersList()
			.stream()
			.map((state) -> text(state.hasHealthy(), state.getHealthy()) + " " + text(state.hasLag(), state.getLag()))
			.collect(Collectors.joining(", ",
					text(response.hasFailuresTolerated(), response.getFailuresTolerated()) + ": ", ""));
	}

	private static OverviewResponse overview(KvServerStatus status, @Nullable KvClusterStatus hasAutopilot,
			long... connected) {
		Map<Long, KvBuild> builds = LongStream.of(connected)
			.boxed()
			.collect(Collectors.toMap((id) -> id, (id) -> BUILD));
		OverviewResponse.Builder response = OverviewResponse.newBuilder();
		MemberStates.describe(status, hasAutopilot, new KvFormatStatus(1, BUILD, builds), response);
		return response.build();
	}

	private static String text(boolean known, Object value) {
		return known ? value.toString() : "?";
	}

	private static KvServerStatus status(long leaderId, Map<Long, Long> lags, Set<Long> responding) {
		List<Member> members = Stream.of(1, 2, 3, 4)
			.map((id) -> Member.newBuilder().setID(id).setName("m" + id).setIsLearner(id == 4).build())
			.toList();
		return new Reports.KvServerStatus("m1", "3.7.0", 7, 1, leaderId, 1, 0, 1, 1, 1, 0, 0, members, lags, responding,
				List.of(), new Reports.Space(0, 0, 0), WatchStats.NONE, 0);
	}

	private static MemberStatus polled(long id, boolean healthy, long appliedIndex) {
		return new Reports.MemberStatus(id, "", List.of(), List.of(), false, healthy, appliedIndex, appliedIndex / 2);
	}

}
