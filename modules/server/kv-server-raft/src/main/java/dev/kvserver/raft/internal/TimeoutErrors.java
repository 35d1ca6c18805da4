package dev.kvserver.raft.internal;

import java.util.function.LongFunction;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.internal.replication.consensus.Leadership;

/**
 * Chooses the error for a proposal that has timed out. As in etcd, the error names a
 * possible cause.
 */
final class TimeoutErrors implements LongFunction<EtcdError> {

	private final Leadership leadership;

	private final Peers peers;

	private final long memberId;

	private final Clock clock;

	private final long electionNanos;

	/** When the current leader was elected. */
	private volatile long electedNanos;

	private volatile long leaderId = Leadership.NO_LEADER;

	TimeoutErrors(Leadership leadership, Peers peers, long memberId, Clock clock, long electionNanos) {
		this.leadership = leadership;
		this.peers = peers;
		this.memberId = memberId;
		this.clock = clock;
		this.electionNanos = electionNanos;
	}

	/** Called by one thread when the leader may have changed. */
	void leaderChanged() {
		long now = this.leadership.leaderId();
		if (now != Leadership.NO_LEADER && now != this.leaderId) {
			this.electedNanos = this.clock.nanoTime();
			this.leaderId = now;
		}
	}

	@Override
	public EtcdError apply(long sinceNanos) {
		long beforeElection = this.electedNanos - sinceNanos;
		if (this.leaderId != Leadership.NO_LEADER && beforeElection > 0 && beforeElection < 2 * this.electionNanos) {
			return EtcdError.TIMEOUT_LEADER_FAILED;
		}
		long leader = this.leadership.leaderId();
		boolean lost = leader != Leadership.NO_LEADER && leader != this.memberId
				&& !this.peers.link(leader).isReachable();
		return lost ? EtcdError.TIMEOUT_CONNECTION_LOST : EtcdError.TIMEOUT;
	}

}
