package dev.kvserver.raft.internal;

import java.util.concurrent.atomic.AtomicReference;

import com.alipay.sofa.jraft.entity.LogId;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.files.MemberProgress.LogIdentity;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.raft.internal.log.LogListener;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;

import static java.util.Objects.requireNonNull;

/**
 * Keeps the {@link MemberProgress} of a running member up to date with its log and its
 * vote.
 * <p>
 * The log can be behind the progress if its tail was lost, or if it was replaced by an
 * older copy. The progress then keeps the last entry that was acknowledged, until the
 * leader has sent it again. {@link HistoryGuard} lets the member vote as if it still had
 * that entry.
 * <p>
 * Thread-safe. Methods block on the disk unless stated otherwise.
 */
final class ProgressRecorder implements LogListener, AutoCloseable {

	private static final LogId UNKNOWN = new LogId(0, 0);

	private final long memberId;

	private final ProgressFiles files;

	private final RaftLog log;

	/** Changed under the lock of this object, which is held while the disk is written. */
	private volatile MemberProgress progress;

	/** Can change without holding the lock. Stored before the next entry is written. */
	private final AtomicReference<LogIdentity> history;

	/** The last entry of the log or of the store, whichever is later; guarded by this. */
	private LogId last;

	/** The last entry that was applied; guarded by this. */
	private LogId applied = UNKNOWN;

	ProgressRecorder(long memberId, ProgressFiles files, MemberProgress progress, RaftLog log, LogId last) {
		this.memberId = memberId;
		this.files = files;
		this.log = log;
		this.last = last;
		this.history = new AtomicReference<>(progress.history());
		// Reset the commit index if the log is an older copy, which can contain entries
		// that were later replaced by committed ones.
		this.progress = progress.isAfter(last.getIndex(), last.getTerm()) ? progress.withCommitted(0)
				: progress.withLast(last.getIndex(), last.getTerm());
		files.begin(this.progress);
	}

	/** Does not block. */
	MemberProgress progress() {
		return this.progress;
	}

	/** Whether the log lacks entries that this member has acknowledged. */
	synchronized boolean isLogBehind() {
		return this.progress.isAfter(this.last.getIndex(), this.last.getTerm());
	}

	/** Does not block. */
	LogIdentity history() {
		return requireNonNull(this.history.get());
	}

	/**
	 * Adopts a leader's history, unless the local history is confirmed. Does not block.
	 * @return whether it was adopted
	 */
	boolean adopt(LogIdentity leaderLog) {
		LogIdentity next = new LogIdentity(leaderLog.origin(), leaderLog.id(), false);
		return !this.history.updateAndGet((own) -> own.confirmed() ? own : next).confirmed();
	}

	/** Called before committed entries are applied. Only blocks the first time. */
	void confirm() {
		if (!this.progress.history().confirmed()) {
			this.history.updateAndGet((own) -> new LogIdentity(own.origin(), own.id(), true));
			storeHistory();
		}
	}

	/** Makes a changed history durable. */
	synchronized void storeHistory() {
		if (!this.progress.history().equals(history())) {
			write(this.progress.withHistory(history()));
			this.files.sync();
		}
	}

	@Override
	public void appending() {
		storeHistory();
	}

	@Override
	public synchronized void appended(LogId entry) {
		this.last = entry;
		write(withCommitted(isLogBehind() ? this.progress : this.progress.withLast(entry.getIndex(), entry.getTerm())));
	}

	@Override
	public synchronized void beforeTruncate() {
		if (!isLogBehind()) {
			write(this.progress.withLast(0, 0));
			this.files.sync();
		}
		this.last = UNKNOWN;
	}

	/** Called after committed entries were applied, with the last of them. */
	synchronized void applied(long index, long term) {
		this.applied = new LogId(index, term);
		write(withCommitted(this.progress));
	}

	/** Advances the commit index only if the applied entry is in the local log. */
	private MemberProgress withCommitted(MemberProgress next) {
		long index = this.applied.getIndex();
		return (index > next.committedIndex() && this.log.termOf(index) == this.applied.getTerm())
				? next.withCommitted(index) : next;
	}

	/**
	 * Called when a vote is durable, before it counts.
	 * @throws dev.kvserver.server.failure.StorageException if this member would elect
	 * itself with an incomplete log, which can only happen if it is the cluster's only
	 * voter
	 */
	synchronized void voted(long term, long member) {
		write(this.progress.withVote(term, member));
		if (member == this.memberId && isLogBehind()) {
			throw CorruptionErrors.ofMember("the log lacks entries up to index %d, which this member has acknowledged"
				.formatted(this.progress.lastIndex()));
		}
	}

	private void write(MemberProgress next) {
		if (!next.equals(this.progress)) {
			this.files.write(next);
			this.progress = next;
		}
	}

	@Override
	public synchronized void close() {
		this.files.close();
	}

}
