package dev.kvserver.raft.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

import com.alipay.sofa.jraft.Node;
import org.slf4j.Logger;

import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.raft.internal.peer.ClusterMember;
import dev.kvserver.raft.internal.snapshot.SnapshotStore;
import dev.kvserver.raft.internal.snapshot.SnapshotUpload;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.PeerOptions;

/**
 * Limits the size of the log. After a number of entries or bytes, it makes SOFAJRaft take
 * a snapshot, which removes the entries before the previous snapshot from the log. Their
 * files are deleted at the snapshot after that.
 * <p>
 * The leader keeps more entries for a member that is behind, up to a limit, since sending
 * the whole state takes longer. No snapshot is taken while a member receives the whole
 * state and the entries written during the transfer, or while the last entry is a
 * configuration entry, see {@link JRaftStateMachine#onSnapshotSave}.
 * <p>
 * If the log has too many files or the disk is short, the log is <em>cut</em>: snapshots
 * follow each other quickly. That needs no writes, which a full disk would refuse, since
 * SOFAJRaft removes all applied entries if nothing has changed since the last snapshot.
 */
final class SnapshotTrigger implements Agent {

	private static final Logger logger = LimitedLogger.getLogger(SnapshotTrigger.class);

	/**
	 * The pause after a snapshot, as a multiple of the snapshot's duration. Limits the
	 * share of time spent flushing the store.
	 */
	private static final int PART_OF_TIME = 20;

	/** The size of the entries after which a snapshot is taken without a pause. */
	private static final long SNAPSHOT_BYTES = SegmentLog.SEGMENT_BYTES_DEFAULT / 2;

	/** The maximum number of log files that are kept for lagging members. */
	private static final int MAX_FILES = 4;

	/**
	 * The free space below which nothing is kept for other members. It leaves room for a
	 * further file before writes are refused.
	 */
	private static final long SHORT_BYTES = 3 * SegmentLog.SEGMENT_BYTES_DEFAULT;

	/** The time between two steps of a cut, in which readers of old files finish. */
	private static final long CUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	/** Lists the alarms, which adds an entry to the log and changes nothing. */
	private static final InternalRaftRequest NO_CHANGE = InternalRaftRequest.newBuilder()
		.setAlarm(AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET))
		.build();

	private final Node node;

	private final long memberId;

	private final StateMachine state;

	private final SnapshotStore store;

	private final SnapshotUpload upload;

	private final RaftLog log;

	private final LongUnaryOperator matchIndex;

	private final PeerOptions options;

	private final AtomicBoolean running = new AtomicBoolean();

	private final LongSupplier freeBytes;

	private final Proposer proposer;

	private final Executor blocking;

	private final AtomicBoolean cutting = new AtomicBoolean();

	private volatile long nextNanos = System.nanoTime();

	private volatile long nextCutNanos = System.nanoTime();

	private volatile boolean diskIsShort;

	/** The size of all appended entries when the last snapshot began. */
	private volatile long snapshotBytes;

	/**
	 * Creates the trigger.
	 * @param node the Raft node
	 * @param member this member, with its disk and its options
	 * @param state the state
	 * @param files the log and the snapshots
	 * @param matchIndex returns the last log index of a member by its id; 0 if it is not
	 * known
	 * @param proposer adds an entry after a configuration entry
	 * @param blocking runs work that waits for the disk
	 */
	SnapshotTrigger(Node node, ClusterMember member, StateMachine state, MemberFiles files,
			LongUnaryOperator matchIndex, Proposer proposer, Executor blocking) {
		this.node = node;
		this.memberId = member.identity().memberId();
		this.state = state;
		this.store = files.snapshots();
		this.upload = files.upload();
		this.log = files.log();
		this.matchIndex = matchIndex;
		this.options = member.peers();
		this.freeBytes = () -> member.disk().usableBytes(member.directory());
		this.proposer = proposer;
		this.blocking = blocking;
	}

	@Override
	public int doWork() {
		long now = System.nanoTime();
		long recent = this.state.appliedIndex() - this.options.snapshotEntries();
		boolean receiving = this.upload.isWanted(this::neededAfter, recent);
		boolean due = (recent >= this.store.index() && now - this.nextNanos >= 0)
				|| this.log.appendedBytes() - this.snapshotBytes >= SNAPSHOT_BYTES;
		if (due && hasNewEntry() && (this.diskIsShort || !(receiving || isLogWanted()))) {
			snapshot();
		}
		if (this.log.fileCount() > 1 && now - this.nextCutNanos >= 0 && this.cutting.compareAndSet(false, true)) {
			this.blocking.execute(() -> cutIfNeeded(receiving));
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return (this.log.fileCount() > 1) ? CUT_NANOS : Long.MAX_VALUE;
	}

	/** Whether a snapshot would advance the mark. */
	private boolean hasNewEntry() {
		return this.state.appliedIndex() > this.store.index() && !endsWithConfiguration();
	}

	private boolean endsWithConfiguration() {
		return this.node.getLastAppliedLogIndex() > this.state.appliedIndex();
	}

	private void snapshot() {
		if (this.running.compareAndSet(false, true)) {
			long begin = System.nanoTime();
			long bytes = this.log.appendedBytes();
			this.node.snapshot((status) -> {
				long end = System.nanoTime();
				this.nextNanos = end + PART_OF_TIME * (end - begin);
				this.snapshotBytes = bytes;
				this.running.set(false);
			});
		}
	}

	/** Blocks on the disk. */
	private void cutIfNeeded(boolean receiving) {
		try {
			this.diskIsShort = this.freeBytes.getAsLong() < SHORT_BYTES;
			if (this.diskIsShort || (this.log.fileCount() > MAX_FILES && !receiving)) {
				cut();
			}
		}
		catch (StorageException ex) {
			logger.warn("The log could not be shortened. This is tried again: {}", ex.getMessage());
		}
		finally {
			this.nextCutNanos = System.nanoTime() + CUT_NANOS;
			this.cutting.set(false);
		}
	}

	private void cut() {
		this.store.saveMoved();
		if (endsWithConfiguration()) {
			// If this fails, the next step repeats it.
			this.proposer.propose(NO_CHANGE, Completion.of((alarms) -> {
			}, (failure) -> logger.debug("No entry could be added for a snapshot", failure)));
		}
		else {
			snapshot();
		}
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
