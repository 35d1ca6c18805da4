package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ClusterViewTests {

	/** Members that DNS records list have numbers instead of their names. */
	@Test
	void voterIsRecognizedByItsUrlOrItsName() {
		ReplicaState self = ReplicaState.newBuilder()
			.setPlace(place("a", "a"))
			.addVoters(place("a", "a"))
			.addVoters(place("0", "b"))
			.build();
		ClusterView view = new ClusterView(List.of(self), Map.of(), true);
		assertThat(view.isVoter(place("b", "b"))).isTrue();
		assertThat(view.isVoter(place("a", "moved"))).isTrue();
		assertThat(view.isVoter(place("c", "c"))).isFalse();
	}

	@Test
	void oldMembersGiveWayToAForcedClusterAndNotTheReverse() {
		ReplicaState forced = member(1, 1, 1).addRemovedIds(2).addRemovedIds(3).build();
		ReplicaState oldLeader = member(2, 2, 1, 2, 3).build();
		ReplicaState oldFollower = member(3, 2, 1, 2, 3).build();
		assertThat(isSuperseded(oldLeader, forced, oldFollower)).isTrue();
		assertThat(isSuperseded(oldFollower, forced, oldLeader)).isTrue();
		assertThat(isSuperseded(forced, oldLeader, oldFollower)).isFalse();
	}

	/** Their leader has joined while the forced member was down. */
	@Test
	void forcedClusterDoesNotGiveWayToALeaderThatItHasNeverKnown() {
		ReplicaState forced = member(1, 1, 1).addRemovedIds(2).addRemovedIds(3).build();
		assertThat(isSuperseded(forced, member(4, 4, 1, 2, 4).build())).isFalse();
	}

	/** It has returned with a copy of its volume from the time when it was alone. */
	@Test
	void memberThatLeadsItselfWithOutdatedDataGivesWayAndNotTheCluster() {
		ReplicaState outdated = member(1, 1, 1).build();
		ReplicaState leader = member(2, 2, 1, 2, 3).build();
		ReplicaState follower = member(3, 2, 1, 2, 3).build();
		assertThat(isSuperseded(outdated, leader, follower)).isTrue();
		assertThat(isSuperseded(outdated.toBuilder().addRemovedIds(9).build(), leader)).isTrue();
		assertThat(isSuperseded(leader, outdated, follower)).isFalse();
		assertThat(isSuperseded(follower, outdated, leader)).isFalse();
	}

	@Test
	void memberWithoutALeaderGivesWayIfItIsNotListed() {
		ReplicaState self = member(3, 0, 1, 2, 3).build();
		assertThat(isSuperseded(self, member(1, 1, 1, 2).build())).isTrue();
		assertThat(isSuperseded(self, member(1, 1, 1, 2, 3).build())).isFalse();
	}

	@Test
	void memberWithoutALeaderGivesWayToALeaderThatItWouldReject() {
		ReplicaState.Builder self = holder(3, 5, 2, 3);
		ReplicaState.Builder leader = holder(1, 5, 1, 2, 3).setLeaderId(1);
		assertThat(isSuperseded(self.clone().addRemovedIds(1).build(), leader.build())).isTrue();
		assertThat(isSuperseded(self.build(), leader.setClusterId(8).build())).isTrue();
		assertThat(isSuperseded(holder(3, 6, 2, 3).build(), leader.build())).isFalse();
		assertThat(isSuperseded(self.setLeaderId(2).build(), leader.addRemovedIds(3).build())).isFalse();
	}

	@Test
	void forcingIsNotAdvisedDuringAnElectionOrForSilentMembers() {
		ReplicaState first = member(1, 0, 1, 2, 3).setLastRead(true).setLastIndex(9).addVoters(place("a", "a")).build();
		ReplicaState second = member(2, 0, 1, 2, 3).setLastRead(true).setLastIndex(8).build();
		assertThat(warnings(first)).contains("no majority", "has the newest data").doesNotContain("force-new-cluster");
		assertThat(warnings(first, second)).isEqualTo("The cluster is electing a leader");
	}

	@Test
	void forcingIsNotAdvisedDuringARestore() {
		ReplicaState empty = ReplicaState.newBuilder()
			.setPlace(place("b", "b"))
			.addVoters(place("a", "a"))
			.addVoters(place("b", "b"))
			.setVacant(true)
			.setLastRead(true)
			.build();
		ReplicaState.Builder opening = empty.toBuilder().setPlace(place("a", "a")).setVacant(false).setHasData(true);
		assertThat(warnings(empty, opening.build())).contains("a is opening its data").doesNotContain("force");
		assertThat(warnings(empty, opening.setLastIndex(9).build())).contains("force-new-cluster=a");
	}

	@Test
	void twoVotersAreOnlyReportedIfTheyAreMeantToStay() {
		assertThat(warnings(leaderOf(2, 2))).contains("has two voting members");
		assertThat(List.of(leaderOf(2, 3), leaderOf(2, 1), leaderOf(1, 1), leaderOf(3, 3)))
			.noneMatch((leader) -> warnings(leader).contains("has two voting members"));
	}

	@Test
	void prefersTheLocalMembersLeaderThenOneThatHasItsWrites() {
		ReplicaState lacking = member(2, 2).setTerm(9).build();
		ReplicaState having = holder(3, 5).setLeaderId(3).build();
		assertThat(view(holder(1, 5).build(), lacking, having).leader()).isEqualTo(having);
		assertThat(view(holder(1, 5).setLeaderId(2).build(), having, lacking).leader()).isEqualTo(lacking);
	}

	@Test
	void theNewestDataIsUsableAndHasTheFirstName() {
		ReplicaState newest = holder(2, 6).build();
		assertThat(view(holder(1, 5).build(), holder(3, 6).build(), newest, holder(4, 7).setVacant(true).build(),
				holder(5, 8).setDiscarding(true).build(), holder(6, 9).setClusterId(8).build())
			.newest()).isEqualTo(newest);
	}

	@Test
	void aLaterTermOnlyWinsIfItsLogCanHaveTheWritesOfTheOther() {
		ReplicaState written = holder(2, 6).setAppliedIndex(6).build();
		ReplicaState.Builder laterTerm = holder(1, 5).setLastTerm(2).setAppliedIndex(5).setLastIndex(6);
		assertThat(ClusterView.isAhead(laterTerm.build(), written)).isTrue();
		assertThat(ClusterView.isAhead(written, laterTerm.build())).isFalse();
		for (ReplicaState.Builder lacking : List.of(laterTerm.clone().setAppliedIndex(6).setLastIndex(7),
				laterTerm.setAppliedIndex(4).setLastIndex(5))) {
			assertThat(ClusterView.isAhead(lacking.build(), written)).isFalse();
			assertThat(ClusterView.isAhead(written, lacking.build())).isTrue();
		}
	}

	/** After a crash, a member can have applied more than it knows to be committed. */
	@Test
	void aLongerLogWinsAgainstWritesThatItHasNotApplied() {
		ReplicaState longer = holder(1, 5).setAppliedIndex(5).setLastIndex(9).build();
		ReplicaState shorter = holder(2, 6).setAppliedIndex(5).build();
		assertThat(ClusterView.isAhead(longer, shorter)).isTrue();
		assertThat(ClusterView.isAhead(shorter, longer)).isFalse();
	}

	@Test
	void onlyTheSameLogIsComparedByTermAndIndex() {
		ReplicaState laterTerm = holder(1, 5).setLastTerm(2).setLastIndex(7).setLogId(1).build();
		ReplicaState.Builder written = holder(2, 6).setCommittedIndex(6);
		assertThat(ClusterView.isAhead(laterTerm, written.build())).isTrue();
		assertThat(ClusterView.isAhead(written.build(), laterTerm)).isFalse();
		assertThat(ClusterView.isAhead(laterTerm, written.setLogId(1).build())).isTrue();
		ReplicaState otherLog = written.setLogId(2).build();
		assertThat(ClusterView.isAhead(laterTerm, otherLog)).isFalse();
		assertThat(ClusterView.isAhead(otherLog, laterTerm)).isTrue();
		assertThat(ClusterView.isAhead(holder(2, 4).setHistory(EpochHistory.BLANK.then(0xb, 4, 0).epochs()).build(),
				laterTerm))
			.isTrue();
	}

	@Test
	void aMajorityIsOnlyLostIfHalfOfTheVotersSaySo() {
		ReplicaState survivor = holder(1, 5, 1, 2, 3, 4).build();
		ReplicaState second = holder(2, 5).setHasData(false).setVacant(true).build();
		ReplicaState third = holder(3, 5).setHasData(false).setVacant(true).build();
		assertThat(view(survivor, second, third).isMajorityLost()).isTrue();
		assertThat(view(survivor, second).isMajorityLost()).isFalse();
		assertThat(view(survivor, second, third, holder(4, 5).setLeaderId(4).build()).isMajorityLost()).isFalse();
		assertThat(view(survivor, holder(2, 5).build(), holder(3, 5).build(), holder(4, 5).build()).isMajorityLost())
			.isFalse();
	}

	@Test
	void aMajorityNeedsAVotingCandidateWithTheLocalHistory() {
		ReplicaState.Builder other = holder(2, 5, 2).setHistory(EpochHistory.BLANK.then(0xb, 5, 0).epochs());
		assertThat(view(holder(1, 5, 1, 2, 3).build(), other.build()).hasMajority()).isFalse();
		assertThat(view(holder(1, 5, 2).build(), holder(2, 5, 2, 3, 4).build()).hasMajority()).isFalse();
	}

	@Test
	void aRemovedMemberIsStillKnown() {
		ReplicaState replica = member(1, 1, 1).addRemovedIds(2).build();
		assertThat(LongStream.of(1, 2, 3).filter((id) -> ClusterView.knows(replica, id))).containsExactly(1L, 2L);
	}

	@Test
	void aVoteNeedsUsableDataWithTheSameLogThatIsNotKnownToBeAhead() {
		ReplicaState candidate = holder(1, 5, 1, 2, 3).setLogId(1).build();
		ReplicaState ahead = holder(2, 6, 9).build();
		assertThat(view(candidate, holder(2, 5, 9).build()).hasMajority()).isTrue();
		assertThat(view(candidate, holder(2, 5, 9).setVacant(true).build()).hasMajority()).isFalse();
		assertThat(view(candidate, holder(2, 5, 9).setLogId(2).build()).hasMajority()).isFalse();
		assertThat(view(candidate, ahead).hasMajority()).isFalse();
		assertThat(view(candidate, ahead.toBuilder().setLastRead(false).build()).hasMajority()).isTrue();
		assertThat(view(candidate.toBuilder().setLastRead(false).build(), ahead).hasMajority()).isTrue();
	}

	@Test
	void noMemberGivesWayToALeaderThatLacksItsWrites() {
		ReplicaState leader = holder(1, 5, 1, 2).setLeaderId(1).build();
		assertThat(isSuperseded(holder(3, 6, 1, 2, 3).build(), leader)).isFalse();
		assertThat(isSuperseded(holder(3, 5, 1, 2, 3).build(), leader)).isTrue();
	}

	@Test
	void aMajorityIsMissingUnlessAMemberOfThisClusterKnowsALeader() {
		ReplicaState self = holder(1, 5, 1, 2, 3, 4, 5).build();
		ReplicaState.Builder follower = holder(2, 5, 1, 2, 3, 4, 5).setLeaderId(3);
		assertThat(view(self, follower.build()).missingMajority()).isEmpty();
		assertThat(view(self, follower.setClusterId(8).build()).missingMajority()).contains("too few");
		ClusterView.PollFailure failure = new ClusterView.PollFailure("down", ClusterView.Cause.UNREACHABLE,
				Duration.ZERO);
		assertThat(new ClusterView(List.of(self), Map.of("m2", failure), true).missingMajority())
			.isEqualTo("waiting for m2 (down)");
	}

	@Test
	void withoutALeaderTheMembersAreThoseOfTheNewestReplicaThatRunsInThisCluster() {
		ReplicaState newest = holder(2, 6, 1, 2).setAppliedIndex(6).build();
		ClusterView view = view(holder(1, 5, 1).build(), newest,
				holder(3, 7, 3).setAppliedIndex(7).setRunning(false).build(),
				holder(4, 8, 4).setAppliedIndex(8).setClusterId(8).build());
		assertThat(view.members()).isEqualTo(newest.getMembersList());
		assertThat(view.memberAt(place("m2", "m2"))).isEqualTo(newest.getMembers(1));
	}

	@Test
	void aMemberHasARevisionEvenIfItDoesNotRun() {
		ReplicaState self = holder(1, 9, 1, 2).setCurrent(true).build();
		ClusterView view = view(self, holder(2, 5).setRunning(false).build());
		assertThat(self.getMembersList()).map(view::running).containsExactly(self, null);
		assertThat(self.getMembersList()).map(view::isCurrent).containsExactly(true, false);
		assertThat(self.getMembersList()).map(view::revision).containsExactly(9L, 5L);
	}

	@Test
	void aPlaceIsUnfilledIfItShouldVoteAndIsNoSpareOfAnyReplica() {
		ReplicaState leader = leaderOf(1, 3);
		ReplicaState other = holder(2, 5, 2).addSpares(place("m3", "m3")).build();
		assertThat(view(leader, other).unfilled()).containsExactly(place("m2", "m2"));
		assertThat(view(other.toBuilder().clearHistory().build(), leader).unfilled())
			.containsExactly(place("m2", "m2"));
		assertThat(holder(1, 5, 1, 4).getMembersList()).map(view(other, leader)::isWanted).containsExactly(true, false);
	}

	@Test
	void callsAreOnlyForwardedToAReplicaThatHasWhatClientsMayHaveSeen() {
		ReplicaState behind = holder(2, 4).build();
		assertThat(view(holder(1, 4).build()).mayForwardTo(behind)).isTrue();
		assertThat(view(holder(1, 5).build()).mayForwardTo(behind)).isFalse();
		assertThat(view(holder(1, 5).setReleased(true).build()).mayForwardTo(behind)).isTrue();
		ClusterView following = view(holder(1, 5).setLeaderId(3).build());
		assertThat(following.mayForwardTo(behind)).isFalse();
		assertThat(following.mayForwardTo(behind.toBuilder().setLeaderId(3).build())).isTrue();
	}

	@Test
	void aSideOfAChoiceHasItsRevisionItsLastWriteAndWhetherItServes() {
		assertThat(ClusterView.describe(holder(1, 5).setLastWriteMillis(1000).setCurrent(true).build()))
			.isEqualTo("(revision 5, last write at or after 1970-01-01T00:00:01Z, serving)");
		assertThat(ClusterView.describe(holder(1, 5).build())).isEqualTo("(revision 5, no known write, not serving)");
	}

	private static ClusterView view(ReplicaState... replicas) {
		return new ClusterView(List.of(replicas), Map.of(), true);
	}

	/** Returns a member without a leader whose log and history end at a revision. */
	private static ReplicaState.Builder holder(long id, long revision, long... members) {
		ReplicaState.Builder state = member(id, 0, members).setPlace(place("m" + id, "m" + id))
			.setHistory(EpochHistory.BLANK.then(0xa, revision, 0).epochs())
			.setLastRead(true)
			.setLastIndex(revision);
		state.getMembersBuilderList().forEach((each) -> each.setName("m" + each.getID()));
		return state;
	}

	private static ReplicaState leaderOf(int members, int size) {
		ReplicaState.Builder state = member(1, 1).setPlace(place("m1", "m1"));
		IntStream.rangeClosed(1, members)
			.forEach((id) -> state.addMembers(Member.newBuilder().setID(id).setName("m" + id)));
		IntStream.rangeClosed(1, size).forEach((id) -> state.addVoters(place("m" + id, "m" + id)));
		return state.build();
	}

	private static String warnings(ReplicaState... replicas) {
		ClusterReport report = new ClusterReport(new ClusterView(List.of(replicas), Map.of(), true));
		return String.join(". ", report.status(report.clusterWarnings(List.of())).warnings());
	}

	private static boolean isSuperseded(ReplicaState... replicas) {
		return new ClusterView(List.of(replicas), Map.of(), true).isSuperseded();
	}

	private static ReplicaState.Builder member(long id, long leader, long... members) {
		ReplicaState.Builder state = ReplicaState.newBuilder()
			.setHasData(true)
			.setRunning(true)
			.setClusterId(7)
			.setMemberId(id)
			.setLeaderId(leader);
		for (long member : members) {
			state.addMembers(Member.newBuilder().setID(member));
		}
		return state;
	}

	private static Place place(String name, String host) {
		return Place.newBuilder().setName(name).addPeerUrls("http://" + host + ":2380").build();
	}

}
