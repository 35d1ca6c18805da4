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
 * one, and when the store is closed. At startup, the store then only reads the history
 * after the checkpoint.
 * <p>
 * The cost of a checkpoint grows with the number of changes in it. The next checkpoint is
 * written after at least as many new changes, so the cost per change is constant,
 * regardless of the size of the store.
 * <p>
 * A compaction above a checkpoint's revision makes the checkpoint unusable: the loader
 * could not distinguish a key without later changes from a key that was deleted and then
 * compacted away. A new checkpoint is therefore written after that compaction. Writing it
 * visits every key, but so does the compaction itself. Apply thread only, except that
 * checkpoints are written in the background.
 */
public final class Checkpoints {

	private static final Logger logger = LoggerFactory.getLogger(Checkpoints.class);

	private final CheckpointFile file;

	private final CheckpointWriter writer;

	private final BackgroundJobs jobs;

	/**
	 * The number of changes since the checkpoint that was loaded at startup. If none was
	 * loaded, all changes are counted.
	 */
	private long changes;

	/** The last checkpoint that was started, even if writing it failed. */
	private Mark begun;

	/** The last checkpoint that was written or loaded. */
	private volatile Mark written;

	/** The number of changes in the last checkpoint that was written. */
	private volatile long sizeWritten;

	private volatile boolean writing;

	/**
	 * Creates an instance that manages a store's checkpoints.
	 * @param file the file
	 * @param storage the storage that the index is built from
	 * @param jobs writes checkpoints in the background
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
	 * Whether a compaction has made a checkpoint unusable, and the store is large enough
	 * for a new checkpoint to speed up startup noticeably.
	 */
	private boolean isUnusable(Mark mark, StoreView view) {
		long history = view.revision() - Math.max(0, view.compactRevision());
		return view.compactRevision() > mark.revision() && view.keyCount() + history >= this.file.minChanges();
	}

	/**
	 * Writes a final checkpoint if the next startup would otherwise read many changes.
	 * Must be called after all jobs have ended.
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
	 * The position in the history at which a checkpoint was started.
	 *
	 * @param changes the number of changes at that time
	 * @param revision the revision of the checkpoint, 0 for none
	 */
	private record Mark(long changes, long revision) {
	}

}
