package dev.kvserver.server.internal.store.mvcc.checkpoint;

import java.util.function.BooleanSupplier;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.mvcc.view.BackgroundJobs;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.Storage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to write a checkpoint of the index: when enough has changed since the last
 * one, and when the store is closed. A start then only reads the history after the
 * checkpoint.
 * <p>
 * The cost of a checkpoint grows with the number of changes in it. The next one is
 * written after at least as many new changes, so the cost per change is constant,
 * regardless of the size of the store.
 * <p>
 * A compaction above the revision of a checkpoint makes it unusable, since a start could
 * not distinguish a key without later changes from one that was deleted and removed. So a
 * new checkpoint is written after such a compaction, which has visited every key anyway.
 * Apply thread, except for the writing itself.
 */
public final class Checkpoints {

	private static final Logger logger = LoggerFactory.getLogger(Checkpoints.class);

	private final CheckpointFile file;

	private final CheckpointWriter writer;

	private final BackgroundJobs jobs;

	/** The number of changes since the loaded checkpoint, or since the first change. */
	private long changes;

	/** The last checkpoint that was started, including failed ones. */
	private Mark begun;

	/** The last checkpoint that was written or loaded. */
	private volatile Mark written;

	/** The number of changes in the last checkpoint that was written. */
	private volatile long sizeWritten;

	private volatile boolean writing;

	/**
	 * Creates the checkpoints of a store.
	 * @param file the file
	 * @param storage the storage that the index is built from
	 * @param jobs runs the writing
	 * @param loaded the result of loading the index
	 */
	public Checkpoints(CheckpointFile file, Storage storage, BackgroundJobs jobs, IndexLoader.Loaded loaded) {
		this.file = file;
		this.writer = new CheckpointWriter(file, storage);
		this.jobs = jobs;
		this.changes = loaded.changesRead();
		this.begun = new Mark(0, loaded.checkpointRevision());
		this.written = this.begun;
	}

	/**
	 * Called with each new view.
	 * @param view the view
	 * @param changed the number of changes since the previous view
	 * @param compacting whether a compaction is running
	 */
	public void published(StoreView view, int changed, boolean compacting) {
		this.changes += changed;
		if (this.writing || !isDue(view, compacting)) {
			return;
		}
		Mark mark = new Mark(this.changes, view.revision());
		this.begun = mark;
		this.writing = true;
		this.jobs.start((stopped) -> {
			try {
				write(view, mark, stopped);
			}
			finally {
				this.writing = false;
			}
		}, () -> this.writing = false);
	}

	private boolean isDue(StoreView view, boolean compacting) {
		long since = this.changes - this.begun.changes();
		return since >= Math.max(this.file.minChanges(), this.sizeWritten)
				|| (!compacting && isUnusable(this.begun, view));
	}

	/**
	 * Whether a compaction has made a checkpoint unusable that would save much time at a
	 * start.
	 */
	private boolean isUnusable(Mark mark, StoreView view) {
		long history = view.revision() - Math.max(0, view.compactRevision());
		return view.compactRevision() > mark.revision() && view.keyCount() + history >= this.file.minChanges();
	}

	/**
	 * Writes a final checkpoint if a start would otherwise read many changes. Must be
	 * called after all jobs have ended.
	 */
	public void close(StoreView last) {
		long since = this.changes - this.written.changes();
		if (since >= this.file.minChanges() || isUnusable(this.written, last)) {
			write(last, new Mark(this.changes, last.revision()), () -> false);
		}
	}

	private void write(StoreView view, Mark mark, BooleanSupplier stopped) {
		try {
			long size = this.writer.write(view, stopped);
			if (size >= 0) {
				this.sizeWritten = size;
				this.written = mark;
				logger.debug("Checkpoint of the index at revision {} in {}", view.revision(), this.file.path());
			}
		}
		catch (StorageException ex) {
			logger.warn("The index could not be saved in {}; the next start takes longer", this.file.path(), ex);
		}
	}

	/**
	 * When a checkpoint was started.
	 *
	 * @param changes the number of changes at that time
	 * @param revision the revision of the checkpoint, 0 for none
	 */
	private record Mark(long changes, long revision) {
	}

}
