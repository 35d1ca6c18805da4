package dev.kvserver.server.internal.replication.apply;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.HistorySize;
import dev.kvserver.server.internal.support.loop.Agent;

/**
 * Decides when compacted revisions are removed, and when writes wait for that. The
 * {@link ApplyLoop} takes the steps. The less space is left, the more of the following
 * gives way to the removal:
 *
 * <pre>
 *   plenty      It waits for the backups and for the hash of the compaction, pauses between
 *               its steps, and removes two revisions for each applied change.
 *   short       It only waits for the backups, and removes 32 revisions for each change.
 *   exhausted   It waits for nothing, which can leave a gap in the backups. A write that
 *               does not fit waits for it.
 * </pre>
 *
 * Using a clock is safe here, since the pace does not affect the state. Any thread can
 * call the public methods, which do not block. The others belong to the apply thread. As
 * an agent, this class resumes the writes that wait.
 */
public final class CompactionPacer implements Agent {

	/** It is above 1, so that the removal catches up at any rate of writes. */
	private static final int REMOVALS_PER_CHANGE = 2;

	private static final int URGENT_REMOVALS_PER_CHANGE = 32;

	/**
	 * How long the backups hurry for a removal, and the callers of a physical compaction
	 * wait for them. It is below the timeout of {@code etcdctl}.
	 */
	private static final long ARCHIVE_NANOS = TimeUnit.SECONDS.toNanos(3);

	/** Space can also change without a write, for example when watchers come or go. */
	private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final MvccStore store;

	private final long pauseNanos;

	private final Clock clock;

	private final @Nullable Archive archive;

	private final BooleanSupplier memoryIsOverfull;

	/** {@code null} during the replay. */
	private volatile @Nullable Connected connected;

	/** Resumes the writes that wait; {@code null} if there is none. */
	private volatile @Nullable Runnable waitingWrites;

	private volatile boolean closed;

	/** The compaction that has last waited for the backups. */
	private volatile long heldRevision = -1;

	private volatile long heldSinceNanos;

	private long nextStepNanos;

	/** The number of removals that the applied changes have made necessary. */
	private long dueRemovals;

	/**
	 * Creates the pacer.
	 * @param store the store
	 * @param pause the pause after each step, 0 for none
	 * @param clock the source of time
	 * @param archive the backups, {@code null} for none
	 * @param memoryIsOverfull while it holds, compacted revisions are removed before
	 * further entries of other members are applied
	 */
	public CompactionPacer(MvccStore store, Duration pause, Clock clock, @Nullable Archive archive,
			BooleanSupplier memoryIsOverfull) {
		this.store = store;
		this.pauseNanos = pause.toNanos();
		this.clock = clock;
		this.archive = archive;
		this.memoryIsOverfull = memoryIsOverfull;
		this.nextStepNanos = clock.nanoTime();
	}

	/** Returns a pacer without pauses and backups. */
	public static CompactionPacer unpaused(MvccStore store) {
		return new CompactionPacer(store, Duration.ZERO, () -> 0, null, () -> false);
	}

	/**
	 * Connects the pacer to the server, after the replay and before the first entry.
	 * @param quota the limits of the space
	 * @param compactor compacts when the history fills the space, {@code null} for none
	 * @param wakeUp wakes the thread of this agent, which also runs the compactor
	 */
	public void connect(SpaceQuota quota, @Nullable Compactor compactor, Runnable wakeUp) {
		this.connected = new Connected(quota, compactor, wakeUp);
	}

	/** Whether a compaction is freeing space, or is about to. */
	public boolean isMakingRoom() {
		Connected server = this.connected;
		Compactor compactor = (server != null) ? server.compactor() : null;
		return (compactor != null) ? compactor.isMakingRoom() : this.store.historySize().removing();
	}

	/** Whether a request that stores this many bytes has to wait for a compaction. */
	public boolean mustWait(long bytes) {
		Connected server = this.connected;
		return bytes > 0 && server != null && !server.quota().admits(bytes) && isMakingRoom() && !this.closed;
	}

	/**
	 * Notes that writes wait, until {@link #endWait()}. Both are called by one thread at
	 * a time.
	 * @param resume is called whenever the space may have changed; must not block
	 */
	public void beginWait(Runnable resume) {
		Connected server = this.connected;
		if (this.waitingWrites == null && server != null) {
			this.waitingWrites = resume;
			server.wakeUp().run();
		}
	}

	/** Notes that no write waits for a compaction. */
	public void endWait() {
		if (this.waitingWrites != null) {
			this.waitingWrites = null;
		}
	}

	/** Whether a removal has recently begun to wait for the backups. */
	public boolean awaitsArchive() {
		return this.archive != null && this.archive.needs(this.heldRevision)
				&& this.clock.nanoTime() - this.heldSinceNanos < ARCHIVE_NANOS;
	}

	/** Whether a removal waits for the backups, however long ago it began to. */
	public boolean isHeldForArchive() {
		return this.archive != null && this.archive.needs(this.heldRevision) && this.store.historySize().removing();
	}

	@Override
	public int doWork() {
		Runnable resume = this.waitingWrites;
		if (resume != null) {
			this.store.wakeCompaction();
			resume.run();
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return (this.waitingWrites != null) ? CHECK_NANOS : Long.MAX_VALUE;
	}

	@Override
	public void onClose() {
		this.closed = true;
		doWork();
	}

	/** Called after each commit. */
	void published() {
		Connected server = this.connected;
		if (server != null
				&& (this.waitingWrites != null || (server.compactor() != null && server.compactor().hasWork()))) {
			server.wakeUp().run();
		}
	}

	/**
	 * Holds or expedites the removal as needed, and returns whether a step is due between
	 * two batches.
	 */
	boolean prepareStep() {
		return !holdForArchive() && (expedite() || (this.store.isCompacting() && remainingPauseNanos() == 0));
	}

	/** Begins the pause after such a step. */
	void pause() {
		this.nextStepNanos = this.clock.nanoTime() + this.pauseNanos;
	}

	/** Returns how long the apply thread may rest before it asks for a step again. */
	long nanosUntilStep() {
		if (holdForArchive()) {
			return CHECK_NANOS;
		}
		return this.store.isCompacting() ? Math.max(1, remainingPauseNanos()) : Long.MAX_VALUE;
	}

	private long remainingPauseNanos() {
		return (this.pauseNanos == 0) ? 0 : Math.max(0, this.nextStepNanos - this.clock.nanoTime());
	}

	/** Counts applied changes, which make steps due that do not pause. */
	void applied(int changes) {
		boolean held = holdForArchive();
		boolean urgent = !held && expedite();
		if (held || !this.store.isCompacting()) {
			this.dueRemovals = 0;
			return;
		}
		this.dueRemovals += (long) changes * (urgent ? URGENT_REMOVALS_PER_CHANGE : REMOVALS_PER_CHANGE);
	}

	/** Whether the applied changes have made a further step due. */
	boolean takeDueStep() {
		if (this.dueRemovals < this.store.removalsPerStep() || !this.store.isCompacting() || holdForArchive()) {
			return false;
		}
		this.dueRemovals -= this.store.removalsPerStep();
		return true;
	}

	/**
	 * Whether a step has to free memory now. Entries of other members may have been
	 * admitted only because a compaction had freed memory there.
	 */
	boolean needsMemory() {
		return this.memoryIsOverfull.getAsBoolean() && this.store.expediteCompaction();
	}

	/** Called before each step. */
	void removing() {
		if (this.archive != null) {
			this.archive.removing(this.store.removingRevision());
		}
	}

	/** Whether the removal has waited for the backups for longer than a caller should. */
	boolean isOverdue() {
		return holdForArchive() && !awaitsArchive();
	}

	/**
	 * Returns whether the removal has to wait for the backups, and notes when that wait
	 * began.
	 */
	private boolean holdForArchive() {
		long revision = this.store.removingRevision();
		if (this.archive == null || !this.archive.needs(revision) || isExhausted()) {
			return false;
		}
		if (revision != this.heldRevision) {
			this.heldSinceNanos = this.clock.nanoTime();
			this.heldRevision = revision;
		}
		return true;
	}

	/** Returns whether space is short, and there are revisions to remove at once. */
	private boolean expedite() {
		Connected server = this.connected;
		return this.store.historySize().removing() && server != null && isShort(server)
				&& this.store.expediteCompaction();
	}

	private boolean isShort(Connected server) {
		return this.waitingWrites != null || (server.compactor() != null && server.compactor().isUrgent())
				|| server.quota().isShort();
	}

	private boolean isExhausted() {
		Connected server = this.connected;
		return server != null && (this.waitingWrites != null || !server.quota().hasRoom(1)
				|| server.quota().diskRoomBytes() < 0 || historyFillsQuota(server));
	}

	/** With a compactor, the quota itself only counts the current keys. */
	private boolean historyFillsQuota(Connected server) {
		HistorySize size = this.store.historySize();
		return server.compactor() != null && size.liveBytes() + size.obsoleteBytes() >= server.quota().maxBytes();
	}

	private record Connected(SpaceQuota quota, @Nullable Compactor compactor, Runnable wakeUp) {
	}

	/** Compacts when the history fills the space. Any thread; no method blocks. */
	public interface Compactor {

		/** Whether its thread has to be woken up. */
		boolean hasWork();

		/** Whether history is being removed, or is about to be compacted. */
		boolean isMakingRoom();

		/** Whether history grows faster than it is removed. */
		boolean isUrgent();

	}

	/** Reads the history for the backups. */
	public interface Archive {

		/**
		 * Whether the removal of a compaction would leave a gap in the backups. Any
		 * thread.
		 * @param compactRevision its revision, -1 for none
		 */
		boolean needs(long compactRevision);

		/** Called before revisions of a compaction are removed. Apply thread. */
		void removing(long compactRevision);

	}

}
