package dev.kvserver.raft.internal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.consensus.NewerSnapshotException;
import dev.kvserver.server.internal.replication.consensus.PendingProposals;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.support.loop.StallDetector;

/**
 * Passes committed entries to the state machine, and reports changes of the leader.
 * SOFAJRaft calls it on one thread and in order, so when this member becomes the leader,
 * all entries that were committed before are applied.
 */
final class JRaftStateMachine implements com.alipay.sofa.jraft.StateMachine {

	private static final Logger logger = LoggerFactory.getLogger(JRaftStateMachine.class);

	private static final int BATCH_ENTRIES = 4_096;

	private final StateMachine state;

	private final PendingProposals proposals;

	/** The number that prefixes the entries proposed by this member. */
	private final long incarnation;

	private final Leadership leadership;

	private final Peers peers;

	private final ProgressRecorder progress;

	private final int maxBatchBytes;

	private final EntryMemory memory;

	private final Executor executor;

	private final StallDetector applying = new StallDetector("applying entries");

	private volatile boolean broken;

	private volatile boolean failed;

	/**
	 * Creates the adapter.
	 * @param state the state machine
	 * @param proposals the pending proposals of this member
	 * @param incarnation the number that prefixes the entries proposed by this member
	 * @param leadership notified of changes of the leader
	 * @param peers the connections to other members
	 * @param progress records what is committed
	 * @param maxBatchBytes the maximum size of entries that are applied at once
	 * @param memory counts the entries
	 * @param executor runs blocking work
	 */
	JRaftStateMachine(StateMachine state, PendingProposals proposals, long incarnation, Leadership leadership,
			Peers peers, ProgressRecorder progress, int maxBatchBytes, EntryMemory memory, Executor executor) {
		this.state = state;
		this.proposals = proposals;
		this.incarnation = incarnation;
		this.leadership = leadership;
		this.peers = peers;
		this.progress = progress;
		this.maxBatchBytes = maxBatchBytes;
		this.memory = memory;
		this.executor = executor;
	}

	@Override
	public void onApply(Iterator entries) {
		long appliedIndex = this.state.appliedIndex();
		long term = this.state.appliedTerm();
		List<LogEntry> batch = new ArrayList<>();
		int bytes = 0;
		long proposedBytes = 0;
		while (entries.hasNext()) {
			ByteBuffer data = entries.getData();
			if (entries.getIndex() > appliedIndex) {
				bytes += data.remaining();
				LogEntry entry = entry(entries.getIndex(), entries.getTerm(), data);
				batch.add((entry.term() != term) ? firstOfTerm(entry, data) : entry);
				term = entry.term();
			}
			proposedBytes += EntryMemory.bytesOf(entries.done());
			entries.next();
			if (batch.size() >= BATCH_ENTRIES || bytes >= this.maxBatchBytes) {
				commit(batch);
				batch = new ArrayList<>();
				bytes = 0;
			}
		}
		if (!batch.isEmpty()) {
			commit(batch);
		}
		this.memory.applied(this.state.appliedIndex(), proposedBytes);
	}

	/**
	 * Adds the ID of the epoch that begins with this entry. The ID is random, but all
	 * members derive the same value.
	 */
	private static LogEntry firstOfTerm(LogEntry entry, ByteBuffer data) {
		long id = LoggedRequest.epochId(data);
		return new LogEntry(entry.index(), entry.term(), entry.request().toBuilder().setEpochId(id).build(),
				entry.completion());
	}

	private void commit(List<LogEntry> batch) {
		LogEntry last = batch.get(batch.size() - 1);
		if (last.term() == this.leadership.leadingTerm()) {
			// Notify the followers first, so that they apply the entries in parallel.
			this.peers.committed(batch);
		}
		this.applying.begin();
		try {
			this.progress.confirm();
			this.state.committed(batch);
			this.progress.applied(last.index(), last.term());
		}
		catch (Throwable ex) {
			fail(ex);
			// SOFAJRaft considers the entries applied nevertheless.
			this.broken = true;
			throw ex;
		}
		finally {
			this.applying.end();
		}
	}

	/** The progress of the thread that applies entries. */
	StallDetector progress() {
		return this.applying;
	}

	/**
	 * Whether the state machine has failed to apply committed entries.
	 */
	boolean isBroken() {
		return this.broken;
	}

	/**
	 * Whether a failure was reported. SOFAJRaft may then count entries as applied that
	 * the state machine has never received.
	 */
	boolean hasFailed() {
		return this.failed;
	}

	private LogEntry entry(long index, long term, ByteBuffer data) {
		LogEntry own = (LoggedRequest.incarnation(data) == this.incarnation)
				? this.proposals.take(LoggedRequest.id(data), index, term) : null;
		return (own != null) ? own : LoggedRequest.entry(index, term, data);
	}

	/**
	 * Flushes the store, so that SOFAJRaft can remove the applied entries from the log.
	 * If the last entry is a configuration entry, which the store never receives, the
	 * snapshot is postponed until the next entry. Otherwise, a member that downloads the
	 * snapshot would expect a higher applied index than the store has.
	 */
	@Override
	public void onSnapshotSave(SnapshotWriter writer, Closure done) {
		if (writer.getCurrentMeta().getLastIncludedIndex() > this.state.appliedIndex()) {
			done.run(new Status(RaftError.EAGAIN, "the last entry has voting members"));
			return;
		}
		this.executor.execute(() -> {
			Status status = Status.OK();
			try {
				this.state.flush();
			}
			catch (Throwable ex) {
				status = new Status(RaftError.EIO, "%s", ex.getMessage());
				fail(ex);
			}
			done.run(status);
		});
	}

	/**
	 * Fails the engine if the snapshot is newer than the state. The state is never
	 * replaced while it is in use, so the server has to reopen it.
	 */
	@Override
	public boolean onSnapshotLoad(SnapshotReader reader) {
		SnapshotMeta snapshot = reader.load();
		long index = snapshot.getLastIncludedIndex();
		if (index <= this.state.appliedIndex()) {
			return true;
		}
		fail(new NewerSnapshotException(index));
		return false;
	}

	@Override
	public void onLeaderStart(long term) {
		logger.info("This member is the leader in term {}", term);
		this.leadership.lead(Math.max(term, this.leadership.term()));
	}

	@Override
	public void onLeaderStop(Status status) {
		logger.info("This member is not the leader any more: {}", status.getErrorMsg());
		this.leadership.follow(this.leadership.term(), Leadership.NO_LEADER);
	}

	@Override
	public void onStartFollowing(LeaderChangeContext context) {
		long leaderId = MemberNames.id(context.getLeaderId());
		logger.info("Member {} is the leader in term {}", Long.toHexString(leaderId), context.getTerm());
		this.leadership.follow(Math.max(context.getTerm(), this.leadership.term()), leaderId);
	}

	@Override
	public void onStopFollowing(LeaderChangeContext context) {
		logger.info("The leader is lost: {}", context.getStatus().getErrorMsg());
		this.leadership.follow(Math.max(context.getTerm(), this.leadership.term()), Leadership.NO_LEADER);
	}

	@Override
	public void onConfigurationCommitted(Configuration configuration) {
		// The members of the cluster are part of the state.
	}

	@Override
	public void onError(RaftException failure) {
		boolean diskFailure = failure.getStatus().getRaftError() == RaftError.EIO;
		fail(diskFailure ? new StorageException("the log has failed: " + failure.getStatus().getErrorMsg(), failure)
				: failure);
	}

	@Override
	public void onShutdown() {
		// Nothing to release.
	}

	/** Only reports the first failure, which is the cause of all others. */
	synchronized void fail(Throwable cause) {
		if (!this.failed) {
			this.failed = true;
			this.state.failed(cause);
		}
	}

}
