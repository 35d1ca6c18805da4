package dev.kvserver.raft.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.internal.replication.consensus.Leadership;

/**
 * Transfers leadership on shutdown to the member with the most complete log, so that the
 * other members need not wait for an election.
 */
final class ShutdownTransfer {

	private static final int POLL_MILLIS = 10;

	/** The Raft node of the leader. */
	private final JRaftNode node;

	/** The connections to other members. */
	private final Peers peers;

	/** The id of the leader. */
	private final long memberId;

	/** The maximum time to wait. */
	private final Duration timeout;

	ShutdownTransfer(JRaftNode node, Peers peers, long memberId, Duration timeout) {
		this.node = node;
		this.peers = peers;
		this.memberId = memberId;
		this.timeout = timeout;
	}

	/**
	 * Starts the transfer, and waits until the new leader has committed an entry. That
	 * commit is faster while this member still acknowledges entries.
	 * @param term the term in which this member leads
	 */
	void run(long term) {
		long next = this.node.voters()
			.stream()
			.filter((id) -> id != this.memberId && this.peers.link(id).isActive())
			.max(Comparator.comparingLong((id) -> this.peers.link(id).matchIndex(term)))
			.orElse(Leadership.NO_LEADER);
		if (next == Leadership.NO_LEADER || !this.node.jraft().transferLeadershipTo(MemberNames.of(next)).isOk()) {
			return;
		}
		long looks = this.timeout.toMillis() / POLL_MILLIS;
		while (this.node.committedTerm() <= term && this.peers.link(next).isReachable() && looks > 0
				&& !Thread.currentThread().isInterrupted()) {
			LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
			looks--;
		}
	}

}
