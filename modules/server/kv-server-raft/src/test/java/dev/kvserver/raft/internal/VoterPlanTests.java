package dev.kvserver.raft.internal;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import dev.kvserver.raft.internal.VoterPlan.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * All changes of up to five voters, with all members that can be down. After each step,
 * each majority of the listed voters must be one in Raft, whoever dies.
 */
class VoterPlanTests {

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3, 4, 5 })
	void majorityOfListedMembersIsARaftMajorityAfterEachStep(int size) {
		Set<Long> first = ids(size);
		for (Set<Long> running : subsets(ids(size + 2))) {
			if (running.contains(1L) && isMajority(running, first)) {
				for (Set<Long> second : changes(first, size + 1)) {
					for (Set<Long> third : changes(second, size + 2)) {
						Model model = new Model(first, running);
						model.change(second);
						model.change(third);
					}
				}
			}
		}
	}

	@Test
	void memberThatHasNotStartedOnlyVotesIfTheMajorityRemainsTheSame() {
		Model model = new Model(ids(2), ids(2));
		model.change(ids(3));
		assertThat(model.voters).isEqualTo(ids(3));
		model = new Model(ids(3), ids(3));
		model.change(ids(4));
		assertThat(model.voters).isEqualTo(ids(3));
		assertThat(model.learners).containsExactly(4L);
	}

	private static Set<Long> ids(int count) {
		return LongStream.rangeClosed(1, count).boxed().collect(Collectors.toSet());
	}

	/** The lists after an addition, and after each removal. */
	private static List<Set<Long>> changes(Set<Long> listed, long added) {
		List<Set<Long>> changes = new ArrayList<>(subsets(listed));
		changes.removeIf((left) -> left.isEmpty() || left.size() != listed.size() - 1);
		Set<Long> more = new HashSet<>(listed);
		more.add(added);
		changes.add(more);
		return changes;
	}

	private static List<Set<Long>> subsets(Set<Long> members) {
		List<Set<Long>> subsets = new ArrayList<>(List.of(Set.of()));
		for (long member : members) {
			for (Set<Long> smaller : List.copyOf(subsets)) {
				Set<Long> larger = new HashSet<>(smaller);
				larger.add(member);
				subsets.add(larger);
			}
		}
		return subsets;
	}

	private static boolean isMajority(Set<Long> some, Set<Long> all) {
		return 2 * all.stream().filter(some::contains).count() > all.size();
	}

	/** A cluster whose leader follows the plan. */
	private static final class Model {

		private final Set<Long> running;

		private Set<Long> listed;

		private final Set<Long> voters;

		private Set<Long> learners = Set.of();

		private long leader = 1;

		Model(Set<Long> listed, Set<Long> running) {
			this.listed = listed;
			this.voters = new HashSet<>(listed);
			this.running = running;
		}

		/** Ignores changes that the strict check refuses, or that follow such a one. */
		void change(Set<Long> changed) {
			boolean refused = !isMajority(this.running, changed)
					&& !(this.listed.size() == 1 && changed.size() == 2 && changed.containsAll(this.listed));
			Set<Long> all = new HashSet<>(changed);
			all.addAll(this.listed);
			if (refused || 2 * all.size() - changed.size() - this.listed.size() != 1
					|| !isMajority(this.running, this.listed)) {
				return;
			}
			while (!plan().mayList(this.listed, changed)) {
				assertThat(step(changed)).as("a step from %s to %s", this.voters, changed).isTrue();
			}
			this.listed = changed;
			do {
				check();
			}
			while (step(changed));
			assertThat(changed).containsAll(this.voters);
			assertThat(changed.stream().filter(this.running::contains)).allMatch(this.voters::contains);
		}

		private VoterPlan plan() {
			return new VoterPlan(this.leader, Set.copyOf(this.voters), this.learners, this.running);
		}

		private boolean step(Set<Long> wanted) {
			Step step = plan().next(wanted, this.listed);
			if (step instanceof Step.Transfer transfer) {
				this.leader = transfer.member();
			}
			else if (step instanceof Step.Add add) {
				assertThat(this.learners.contains(add.member())).isFalse();
				this.voters.add(add.member());
			}
			else if (step instanceof Step.Remove remove) {
				this.voters.remove(remove.member());
			}
			else if (step instanceof Step.Learners others) {
				this.learners = others.members();
			}
			check();
			return step != null;
		}

		/** The worst majority has all listed members that do not vote. */
		private void check() {
			long notVoting = this.listed.stream().filter((member) -> !this.voters.contains(member)).count();
			boolean elects = 2 * (this.listed.size() / 2 + 1 - notVoting) > this.voters.size();
			assertThat(elects && isMajority(this.running, this.voters) && this.voters.contains(this.leader))
				.as("listed: %s, in Raft: %s, running: %s", this.listed, this.voters, this.running)
				.isTrue();
		}

	}

}
