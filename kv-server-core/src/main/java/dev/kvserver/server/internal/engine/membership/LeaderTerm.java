package dev.kvserver.server.internal.engine.membership;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;

/**
 * The term in which this member is the leader, as of the last call to
 * {@link #hasChanged()}. Proposals are only accepted in this term, so a former leader
 * cannot change anything, even before it learns that it has been replaced. Used by one
 * thread.
 */
public final class LeaderTerm implements Proposer {

	private final Consensus consensus;

	/** 0 while this member is not the leader. */
	private long term;

	private Proposer proposer;

	public LeaderTerm(Consensus consensus) {
		this.consensus = consensus;
		this.term = consensus.leadership().leadingTerm();
		this.proposer = consensus.leaderProposer(this.term);
	}

	/**
	 * Updates the term. Returns whether this member has become the leader, or has lost
	 * the leadership.
	 */
	boolean hasChanged() {
		long now = this.consensus.leadership().leadingTerm();
		if (now == this.term) {
			return false;
		}
		this.term = now;
		this.proposer = this.consensus.leaderProposer(now);
		return true;
	}

	public boolean isLeading() {
		return this.term != 0;
	}

	@Override
	public void propose(InternalRaftRequest request, Completion completion) {
		if (isLeading()) {
			this.proposer.propose(request, completion);
		}
		else {
			completion.failed(EtcdError.LEADER_CHANGED.exception());
		}
	}

}
