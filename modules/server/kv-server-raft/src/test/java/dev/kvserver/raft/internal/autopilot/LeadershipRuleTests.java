package dev.kvserver.raft.internal.autopilot;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;

import static org.assertj.core.api.Assertions.assertThat;

class LeadershipRuleTests {

	private final LeadershipRule rule = new LeadershipRule();

	private final ReplicaState.Builder leader = member(1);

	private final ReplicaState.Builder second = member(2);

	private final ReplicaState.Builder third = member(3);

	@Test
	void leaderOnlyYieldsForLackOfSpaceAndRarelyRepeatsThatInATerm() {
		assertThat(successorAt(0)).isZero();
		this.leader.setShortage("disk space");
		assertThat(successorAt(3)).isEqualTo(3);
		assertThat(successorAt(302)).isZero();
		assertThat(successorAt(303)).isEqualTo(3);
		this.leader.setTerm(2);
		assertThat(successorAt(304)).isEqualTo(3);
	}

	@Test
	void leaderOnlyYieldsToAMemberThatServesAndIfAMajorityHasSpace() {
		this.leader.setShortage("disk space");
		this.third.setShortage("memory");
		assertThat(successorAt(0)).isZero();
		this.third.clearShortage().setServing(false);
		assertThat(successorAt(1)).isEqualTo(this.second.getMemberId());
	}

	private long successorAt(int seconds) {
		List<ReplicaState> states = List.of(this.leader.build(), this.second.build(), this.third.build());
		ReplicaState next = this.rule.successor(new ClusterView(states, Map.of(), true),
				TimeUnit.SECONDS.toNanos(seconds));
		return (next != null) ? next.getMemberId() : 0;
	}

	private static ReplicaState.Builder member(long id) {
		Place place = Place.newBuilder().setName("m" + id).build();
		ReplicaState.Builder state = ReplicaState.newBuilder().setPlace(place).addVoters(place).setMemberId(id);
		List.of(1, 2, 3).forEach((each) -> state.addMembers(Member.newBuilder().setID(each)));
		return state.setRunning(true).setServing(true).setCurrent(true).setLeaderId(1).setAppliedIndex(id);
	}

}
