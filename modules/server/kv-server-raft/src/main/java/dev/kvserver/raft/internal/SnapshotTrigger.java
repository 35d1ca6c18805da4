package dev.kvserver.raft.internal;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongUnaryOperator;

import com.alipay.sofa.jraft.Node;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.raft.internal.snapshot.SnapshotStore;
import dev.kvserver.raft.internal.snapshot.SnapshotUpload;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.PeerOptions;

/**
 * Limits the length of the log. After a number of entries, it makes SOFAJRaft take a
 * snapshot, which removes the entries before the previous snapshot from the log. The log
 * therefore keeps between one and two times that number of entries.
 * <p>
 * The leader keeps more entries for a member that is behind, up to a limit, since sending
 * the whole state takes longer. No snapshot is taken while a member receives the whole
 * state and the entries written during the transfer, or while the last entry is a
 * configuration entry, see {@link JRaftStateMachine#onSnapshotSave}.
 */
final class SnapshotTrigger implements Agent {

	/**
	 * The pause after a snapshot, as a multiple of the snapshot's duration. Limits the
	 * share of time spent flushing the store.
	 */
	private static final int PART_OF_TIME = 20;

	/** The maximum number of log files that are kept for lagging members. */
	private static final int MAX_FILES = 8;

	private final Node node;

	private final long memberId;

	private final StateMachine state;

	private final SnapshotStore store;

	private final SnapshotUpload upload;

	private final RaftLog log;

	private final LongUnaryOperator matchIndex;

	private final PeerOptions options;

	private final AtomicBoolean running = new AtomicBoolean();

	private volatile long nextNanos = System.nanoTime();

	/**
	 * Creates the trigger.
	 * @param node the Raft node
	 * @param memberId the id of this member
	 * @param state the state
	 * @param store has the last snapshot
	 * @param upload knows whether a member is receiving the state
	 * @param log the log
	 * @param matchIndex returns the last log index of a member by its id; 0 if it is not
	 * known
	 * @param options the number of entries after which a snapshot is taken, and how many
	 * are kept
	 */
	SnapshotTrigger(Node node, long memberId, StateMachine state, SnapshotStore store, SnapshotUpload upload,
			RaftLog log, LongUnaryOperator matchIndex, PeerOptions options) {
		this.node = node;
		this.memberId = memberId;
		this.state = state;
		this.store = store;
		this.upload = upload;
		this.log = log;
		this.matchIndex = matchIndex;
		this.options = options;
	}

	@Override
	public int doWork() {
		long begin = System.nanoTime();
		boolean due = this.state.appliedIndex() - this.store.index() >= this.options.snapshotEntries()
				&& begin - this.nextNanos >= 0 && this.node.getLastAppliedLogIndex() <= this.state.appliedIndex();
		long recent = this.state.appliedIndex() - this.options.snapshotEntries();
		boolean receiving = this.upload.isWanted(this::neededAfter, recent);
		if (due && !receiving && !isLogWanted() && this.running.compareAndSet(false, true)) {
			this.node.snapshot((status) -> {
				long end = System.nanoTime();
				this.nextNanos = end + PART_OF_TIME * (end - begin);
				this.running.set(false);
			});
		}
		return 0;
	}

	/**
	 * Returns a member's match index, or {@code Long.MAX_VALUE} if this member does not
	 * lead or the receiver is no longer a member.
	 */
	private long neededAfter(long receiver) {
		boolean sending = this.node.isLeader()
				&& this.state.members().stream().anyMatch((member) -> member.getID() == receiver);
		return sending ? this.matchIndex.applyAsLong(receiver) : Long.MAX_VALUE;
	}

	/**
	 * Whether the log has all entries that a member needs, but would not after a
	 * snapshot. SOFAJRaft also needs the last entry that the member has.
	 */
	private boolean isLogWanted() {
		long first = Math.max(this.log.getFirstLogIndex(), this.state.appliedIndex() - this.options.catchUpEntries());
		return this.log.fileCount() <= MAX_FILES && MemberFiles.others(this.state, this.memberId)
			.stream()
			.mapToLong((member) -> this.matchIndex.applyAsLong(member.getID()))
			.anyMatch((index) -> index > 0 && index >= first && index <= this.store.index());
	}

}
