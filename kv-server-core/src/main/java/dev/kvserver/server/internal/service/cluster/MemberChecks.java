package dev.kvserver.server.internal.service.cluster;

import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Consensus;

/**
 * Checks whether members may be changed now: enough of them must run before and after the
 * change. Called on the leader before a change is proposed. Whether the change itself is
 * valid is checked when it is applied. Corresponds to etcd's {@code mayAddMember},
 * {@code mayRemoveMember} and {@code mayPromoteMember}.
 */
public final class MemberChecks {

	/** The fraction of the log that a learner must have to be promoted. */
	private static final double READY = 0.9;

	private final Membership membership;

	private final Consensus consensus;

	private final boolean strict;

	private final int maxLearners;

	public MemberChecks(Membership membership, Consensus consensus, boolean strict, int maxLearners) {
		this.membership = membership;
		this.consensus = consensus;
		this.strict = strict;
		this.maxLearners = maxLearners;
	}

	void check(InternalRaftRequest change) {
		if (!this.membership.isBootstrapped()) {
			throw EtcdError.UNHEALTHY.exception();
		}
		if (change.hasMemberAdd()) {
			checkAddition(change.getMemberAdd());
		}
		else if (change.hasMemberPromote()) {
			checkPromotion(change.getMemberPromote().getID());
		}
		else if (change.hasMemberRemove() && this.strict) {
			checkRemoval(change.getMemberRemove().getID());
		}
	}

	private void checkAddition(Member member) {
		if (this.strict) {
			checkStarted(member.getIsLearner());
		}
		if (member.getIsLearner()) {
			this.membership.requireLearnerAllowed(member, this.maxLearners);
		}
	}

	/**
	 * A one-voter cluster may always add a second voter, which recovery requires.
	 */
	private void checkStarted(boolean learner) {
		List<Member> voters = voters();
		long started = started(voters);
		if (!learner && !(started == 1 && voters.size() == 1) && started < majority(voters.size() + 1)) {
			throw EtcdError.MEMBER_NOT_ENOUGH_STARTED.exception();
		}
		// The new member counts as one that is down.
		if (voters.size() > 1 && active(voters) < majority(voters.size() + 1)) {
			throw EtcdError.UNHEALTHY.exception();
		}
	}

	private void checkRemoval(long id) {
		Member member = this.membership.member(id);
		if (member != null && member.getIsLearner()) {
			return;
		}
		List<Member> voters = voters();
		List<Member> left = voters.stream().filter((voter) -> voter.getID() != id).toList();
		if (left.isEmpty() || started(left) < majority(left.size())) {
			throw EtcdError.MEMBER_NOT_ENOUGH_STARTED.exception();
		}
		// A stopped member does not count for the current majority.
		boolean active = member != null && isActive(member);
		if (active && active(voters) - 1 < majority(voters.size() - 1)) {
			throw EtcdError.UNHEALTHY.exception();
		}
	}

	/**
	 * As in etcd, first checks the member's progress, and only then whether it is a
	 * learner.
	 */
	private void checkPromotion(long id) {
		Member member = this.membership.member(id);
		if (member == null) {
			throw EtcdError.MEMBER_NOT_FOUND.exception();
		}
		if (!isSelf(member) && this.consensus.peer(id).matchIndex() < READY * this.consensus.committedIndex()) {
			throw EtcdError.LEARNER_NOT_READY.exception();
		}
		if (!member.getIsLearner()) {
			throw EtcdError.MEMBER_NOT_LEARNER.exception();
		}
		List<Member> voters = voters();
		if (this.strict && started(voters) + 1 < majority(voters.size() + 1)) {
			throw EtcdError.MEMBER_NOT_ENOUGH_STARTED.exception();
		}
	}

	private List<Member> voters() {
		return this.membership.members().stream().filter((member) -> !member.getIsLearner()).toList();
	}

	private static long started(List<Member> members) {
		return members.stream().filter((member) -> !member.getName().isEmpty()).count();
	}

	private static int majority(int count) {
		return count / 2 + 1;
	}

	private long active(List<Member> members) {
		return members.stream().filter(this::isActive).count();
	}

	private boolean isActive(Member member) {
		return isSelf(member) || this.consensus.peer(member.getID()).active();
	}

	private boolean isSelf(Member member) {
		return member.getID() == this.membership.memberId();
	}

}
