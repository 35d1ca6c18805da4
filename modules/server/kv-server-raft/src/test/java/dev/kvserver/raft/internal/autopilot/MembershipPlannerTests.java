package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.autopilot.ClusterView.PollFailure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The next step for a row of pods, of which the first one leads. Each pod is written as
 * what the leader lists, what responds there, and the size in its configuration:
 *
 * <pre>
 *   V voter      r runs and has caught up    d is down
 *   L learner    b runs and is behind        g has had no address for long
 *   N never ran  e is empty                  x is empty, but the old process answers
 *   - nothing
 * </pre>
 */
class MembershipPlannerTests {

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			all is well                          | Vr3 Vr3 Vr3 -e3 -g3 |
			silence replaces nobody              | Vr3 Vr3 Vg3         |
			a lost member is removed             | Vr3 Vr3 Ve3         | REMOVE 2
			not while its old process answers    | Vr3 Vr3 Vx3         |
			then it is added                     | Vr3 Vr3 -e3         | ADD 2
			it joins by itself                   | Vr3 Vr3 Ne3         |
			it first catches up                  | Vr3 Vr3 Lb3         |
			and is promoted                      | Vr3 Vr3 Lr3         | PROMOTE 2
			a learner can lose its data, too     | Vr3 Vr3 Le3         | REMOVE 2
			the first is added before the second | Vr5 Vr5 Vr5 Ve5 -e5 | ADD 4
			and votes before the second          | Vr5 Vr5 Vr5 Ve5 Lb5 |
			unless it is gone                    | Vr5 Vr5 Vr5 Ve5 Lg5 | REMOVE 4
			a spare does not hold up voters      | Vr3 -e3 -e3 Lr3     | REMOVE 3
			no growth while a pod is old         | Vr3 Vr5 Vr5 -e5 -e5 |
			growth in the order of the pods      | Vr5 Vr5 Vr5 -e5 -e5 | ADD 3
			a lost member first makes room       | Vr5 Ve5 Vr5 -e5 -e5 | REMOVE 1
			no way back for one old pod          | Vr5 Vr3 Vr5 Vr5 Vr5 |
			no shrinking while a pod is old      | Vr5 Vr3 Vr3 Vr3 Vr3 |
			or may be                            | Vr3 Vd5 Vr3 Vr3 Vr3 |
			a spare that restarts stays          | Vr3 Vd1 Vr1         |
			shrinking from the end               | Vr3 Vr3 Vr3 Vr3 Vr3 | REMOVE 4
			first those that are down            | Vr3 Vr3 Vr3 Vd3 Vr3 | REMOVE 3
			a client keeps a spare from joining  | Vr5 Vr5 Vr5 -e5 -e3 |
			deleted pods stay within the size    | Vr5 Vr5 Vr5 Vg5 Vg5 |
			and go when one pod has the new size | Vr5 Vr5 Vr3 Vg5 Vg5 | REMOVE 4
			""")
	void nextStep(String description, String pods, String expected) {
		String[] row = pods.split(" +", -1);
		MembershipPlanner plan = new MembershipPlanner(view(row), (id) -> row[(int) id - 1].charAt(1) == 'x');
		assertThat(plan.next()
			.map((step) -> step.action() + " " + step.member().getPeerURLs(0).replaceAll("http://app-|:2380", ""))
			.orElse(null)).isEqualTo(expected);
	}

	@Test
	void anotherApplicationSeesThatAVoterIsMissing() {
		List<ReplicaState> replicas = new ArrayList<>(view(new String[] { "Vr3", "Vr3", "-e3" }).replicas());
		replicas.add(0, ReplicaState.newBuilder().setVacant(true).build());
		assertThat(new ClusterView(replicas, Map.of(), false).unfilled()).containsExactly(place(2));
	}

	@Test
	void aReplicaKeepsItsLeaderWhileItOpensTheMemberThatJoins() {
		ReplicaState leader = replica(0, 'r', 3, 3).toBuilder().setClusterId(7).build();
		ReplicaState.Builder self = ReplicaState.newBuilder().setHasData(true);
		assertThat(new ClusterView(List.of(self.build(), leader), Map.of(), false).leader()).isEqualTo(leader);
		assertThat(new ClusterView(List.of(self.setClusterId(8).build(), leader), Map.of(), false).leader()).isNull();
	}

	private static ClusterView view(String[] row) {
		List<Member> members = new ArrayList<>();
		List<ReplicaState> replicas = new ArrayList<>();
		Map<String, PollFailure> silent = new HashMap<>();
		for (int i = 0; i < row.length; i++) {
			char listed = row[i].charAt(0);
			char state = row[i].charAt(1);
			if (listed != '-') {
				members.add(Member.newBuilder()
					.setID(i + 1L)
					.setName((listed == 'N') ? "" : place(i).getName())
					.addAllPeerURLs(place(i).getPeerUrlsList())
					.setIsLearner(listed != 'V')
					.build());
			}
			if (state == 'd' || state == 'g') {
				silent.put(place(i).getPeerUrls(0),
						new PollFailure("down",
								(state == 'g') ? ClusterView.Cause.UNKNOWN_HOST : ClusterView.Cause.UNREACHABLE,
								(state == 'g') ? MembershipPlanner.GONE : Duration.ZERO));
			}
			else {
				replicas.add(replica(i, state, row[i].charAt(2) - '0', row.length));
			}
		}
		replicas.set(0, replicas.get(0).toBuilder().addAllMembers(members).build());
		return new ClusterView(replicas, silent, true);
	}

	private static ReplicaState replica(int pod, char state, int size, int pods) {
		ReplicaState.Builder replica = ReplicaState.newBuilder().setPlace(place(pod));
		for (int i = 0; i < pods; i++) {
			if (i < size) {
				replica.addVoters(place(i));
			}
			else {
				replica.addSpares(place(i));
			}
		}
		return (state == 'e' || state == 'x') ? replica.setVacant(true).build()
				: replica.setHasData(true)
					.setRunning(true)
					.setCurrent(state == 'r')
					.setMemberId(pod + 1L)
					.setLeaderId(1)
					.build();
	}

	private static Place place(int pod) {
		return Place.newBuilder().setName("app-" + pod).addPeerUrls("http://app-" + pod + ":2380").build();
	}

}
