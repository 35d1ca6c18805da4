package dev.kvserver.server.internal.replication.consensus;

import com.google.protobuf.Message;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import org.jspecify.annotations.Nullable;

/**
 * Puts the requests of all members into one durable order and passes them to the
 * {@link StateMachine} of each member. Thread-safe. Methods do not block unless
 * documented otherwise.
 */
public interface Consensus extends AutoCloseable {

	/**
	 * Starts to apply entries and to take part in elections. Called once, when the state
	 * machine is ready. May block on the disk, but does not wait for other members.
	 */
	void start();

	/**
	 * Returns the proposer for requests. It can be used on any member.
	 * @return the proposer; a proposal completes when its entry was applied on this
	 * member
	 */
	Proposer proposer();

	/**
	 * Returns a proposer for decisions that the leader makes. A proposal is only accepted
	 * while this member is still the leader in the given term. Otherwise the proposal
	 * fails with {@code LEADER_CHANGED}. It is not forwarded to the new leader, since
	 * that leader may have decided differently.
	 */
	Proposer leaderProposer(long term);

	/**
	 * Calls the reader when this member has applied everything that any member had
	 * acknowledged before this call.
	 * @param reader called once, either on this thread before the method returns or on
	 * another thread; must not block. A failure is reported to the reader as
	 * {@code TIMEOUT} or {@code LEADER_CHANGED}
	 */
	void readIndex(ReadBarrier.Reader reader);

	/**
	 * Like {@link #readIndex}, but for a read that acknowledges an earlier write.
	 * Everything that the reader sees must be durable. This method differs from
	 * {@code readIndex} only for a log whose entries can be visible before they are
	 * durable.
	 */
	default void readDurable(ReadBarrier.Reader reader) {
		readIndex(reader);
	}

	/**
	 * Sets how many watchers on this member are waiting for a lock. If the log has to
	 * poll for entries from other members, it polls more often while any watcher is
	 * waiting. Called by one thread at a time.
	 */
	default void setLockWaiters(int count) {
		// By default, there is no polling: entries arrive as soon as they are committed.
	}

	/**
	 * Whether lease renewals are written to the log. If they are, every member tracks the
	 * remaining time of each lease, and a new leader continues with the times that it has
	 * tracked. Lease checkpoints are written in either case, since members that start
	 * later need them.
	 */
	default boolean logsRenewals() {
		return false;
	}

	/**
	 * Returns the current leader and term.
	 * @return the leadership as known by this member
	 */
	Leadership leadership();

	/**
	 * Sends a call to the leader, which may be this member.
	 * @param call the kind of call
	 * @param request the request, whose type depends on {@code call}
	 * @param response receives the response, whose type depends on {@code call}, or the
	 * failure: {@code NO_LEADER}, {@code TIMEOUT} or the error that the leader returned
	 */
	void callLeader(LeaderCall call, Message request, Completion response);

	/**
	 * Transfers the leadership to another member. Only called while this member is the
	 * leader.
	 * @param memberId the id of a voting member
	 * @param response receives an arbitrary message once the other member is the leader,
	 * or the failure if the transfer fails
	 */
	void transferLeadership(long memberId, Completion response);

	/**
	 * Returns the state of another member as seen by the leader.
	 * @param memberId the id of the member
	 * @return the state; {@link Peer#UNCONNECTED} if this member is not the leader
	 */
	Peer peer(long memberId);

	/**
	 * Returns the build that another member runs. Works on any member, not only on the
	 * leader.
	 * @param memberId the id of the member
	 * @return the build, {@code null} while the member is not connected
	 */
	@Nullable Build build(long memberId);

	/**
	 * Disconnects this member from all others, or reconnects it. Tests use this to
	 * simulate a network failure.
	 * @param isolated whether to disconnect it
	 */
	default void isolate(boolean isolated) {
		// By default, there are no connections between members to cut.
	}

	/**
	 * Returns the index of the last committed entry.
	 * @return the index, 0 for none
	 */
	long committedIndex();

	/**
	 * Returns the index of the last applied entry, including entries that the consensus
	 * applies itself, such as changes to the set of voting members.
	 * @param stateIndex the index of the last entry that the state machine has applied
	 * @return the index, 0 for none
	 */
	default long appliedIndex(long stateIndex) {
		return stateIndex;
	}

	/**
	 * Describes why this member is stalled: a disk write or a batch of entries is not
	 * completing.
	 * @return a reason for users; empty if nothing hangs
	 */
	String stallReason();

	/** Returns the metrics. Each call returns the same object. */
	ConsensusMetrics metrics();

	/**
	 * Rejects all pending and future proposals with {@code STOPPED}.
	 */
	void stop();

	/**
	 * Transfers the leadership if this member is the leader, and stops all threads. No
	 * entries are applied afterwards. Blocks. Closing again has no effect.
	 */
	@Override
	void close();

	/**
	 * Another member as seen by the leader.
	 *
	 * @param active whether it has responded recently
	 * @param matchIndex the last entry that it is known to have in its log, 0 if unknown
	 * @param version its version, as {@code major.minor.patch}; empty if unknown
	 */
	record Peer(boolean active, long matchIndex, String version) {

		/** A member without a connection. */
		public static final Peer UNCONNECTED = new Peer(false, 0, "");

	}

}
