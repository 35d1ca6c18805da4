package dev.kvserver.raft.internal;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * Decides how the leader changes the configuration of Raft.
 * <p>
 * The list of members is part of the state, and SOFAJRaft has its configuration in other
 * entries, so the two cannot change at once. The leader can die in between. Even then,
 * each majority of the listed voters must be a majority in Raft, so that it can elect a
 * leader. This holds if, between the two steps, the list has the even number of voters
 * and Raft has the odd number. For example, 3 of 4 listed voters include 2 of Raft's 3,
 * and 2 of 2 listed voters are 2 of Raft's 3. That determines the order:
 *
 * <pre>
 *   voters               first      then
 *   1 to 2, 3 to 4       the list   Raft, when the new member has the log
 *   2 to 3, 4 to 5       Raft       the list
 *   3 to 2, 5 to 4       the list   Raft
 *   2 to 1, 4 to 3       Raft       the list
 * </pre>
 *
 * So Raft never needs a member that was removed from the list, and a member that has not
 * started never makes the majority larger. If a leader dies before it has changed the
 * list, the next leader reverts the Raft configuration.
 *
 * @param leader the id of the leader
 * @param voters the ids of the voting members in Raft
 * @param learners the ids of the learners in Raft
 * @param ready the ids of the members that respond and have the log, including the leader
 */
record VoterPlan(long leader, Set<Long> voters, Set<Long> learners, Set<Long> ready) {

	/**
	 * Whether the member list may change without changing the Raft configuration first.
	 * @param listed the voters of the list
	 * @param changed its voters after the change
	 */
	boolean mayList(Set<Long> listed, Set<Long> changed) {
		return changed.equals(listed) || (changed.contains(this.leader) && isCoveredBy(changed));
	}

	/**
	 * Whether a change keeps all Raft voters while a listed member does not vote yet.
	 * Without the strict reconfiguration check, clients can add more such members than
	 * Raft could count without losing quorum.
	 */
	boolean onlyChangesNewMembers(Set<Long> listed, Set<Long> changed) {
		return changed.containsAll(this.voters) && !this.voters.containsAll(listed);
	}

	/** Whether each majority of these members contains a majority in Raft. */
	private boolean isCoveredBy(Set<Long> listed) {
		return majority(listed) - without(listed, this.voters).size() >= majority(this.voters);
	}

	/**
	 * Returns the next step. The members that are ready can always commit it.
	 * @param wanted the members that should vote
	 * @param members the members that should receive the log
	 * @return the step; {@code null} if none is necessary or possible now
	 */
	@Nullable Step next(Set<Long> wanted, Set<Long> members) {
		if (!wanted.contains(this.leader)) {
			for (long member : wanted) {
				if (this.voters.contains(member) && this.ready.contains(member)) {
					return new Step.Transfer(member);
				}
			}
		}
		// Members that are already in the member list are added first.
		for (long member : sorted(without(wanted, this.voters), members::contains)) {
			Set<Long> more = new HashSet<>(this.voters);
			more.add(member);
			if ((this.ready.contains(member) || !isCoveredBy(wanted)) && canCommit(more)) {
				// SOFAJRaft cannot turn a learner into a voting member.
				return this.learners.contains(member) ? new Step.Learners(without(this.learners, Set.of(member)))
						: new Step.Add(member);
			}
		}
		for (long member : without(this.voters, wanted)) {
			if (member != this.leader && canCommit(without(this.voters, Set.of(member)))) {
				return new Step.Remove(member);
			}
		}
		Set<Long> others = without(members, this.voters);
		return others.equals(this.learners) ? null : new Step.Learners(others);
	}

	private static List<Long> sorted(Set<Long> members, Predicate<Long> first) {
		return members.stream().sorted(Comparator.comparing((member) -> !first.test(member))).toList();
	}

	private boolean canCommit(Set<Long> next) {
		return next.stream().filter(this.ready::contains).count() >= majority(next);
	}

	private static int majority(Set<Long> members) {
		return members.size() / 2 + 1;
	}

	private static Set<Long> without(Set<Long> members, Set<Long> others) {
		return members.stream().filter((member) -> !others.contains(member)).collect(Collectors.toSet());
	}

	/** One change in Raft. */
	sealed interface Step {

		/** Makes another member the leader, which then removes this one. */
		record Transfer(long member) implements Step {
		}

		/** Adds a voting member. */
		record Add(long member) implements Step {
		}

		/** Removes a voting member. */
		record Remove(long member) implements Step {
		}

		/** Replaces the learners. */
		record Learners(Set<Long> members) implements Step {
		}

	}

}
