package dev.kvserver.raft.internal;

import java.util.Set;

import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.shared.backup.EpochHistory;

/** The Raft-specific extensions of {@link Consensus}. */
public interface RaftConsensus extends Consensus {

	/** Returns {@link StateMachine#history()}. */
	EpochHistory history();

	/**
	 * Returns the members whose votes count now, as seen by the leader. A new member can
	 * be missing until it has the log.
	 * @return their ids
	 */
	Set<Long> voters();

	/**
	 * Returns why this member is not connected to another one.
	 * @param memberId the id of the other member
	 * @return the last failure; empty if they are connected
	 */
	String failure(long memberId);

	/**
	 * Notifies the consensus that {@link StateMachine#members()} has changed. Any
	 * majority of the listed voting members can elect a leader at any time.
	 */
	void membersChanged();

	/**
	 * Waits until Raft's voters match the voting members in
	 * {@link StateMachine#members()}. Does not wait for members that would enlarge the
	 * majority and do not have the log yet. Only called while this member is the leader.
	 * @param response completed with {@code Empty}, or with {@code LEADER_CHANGED}
	 */
	void awaitVoters(Completion response);

}
