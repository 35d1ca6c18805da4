package dev.kvserver.server.internal.store.mvcc.checkpoint;

import com.google.common.primitives.Longs;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.compaction.CompactionMarks;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the index at startup: from a checkpoint and the history after it, or from the
 * whole history if there is no usable checkpoint.
 */
public final class IndexLoader {

	private static final Logger logger = LoggerFactory.getLogger(IndexLoader.class);

	private final Storage storage;

	private final @Nullable CheckpointFile file;

	private final CompactionMarks marks;

	private IndexLoader(Storage storage, long term, @Nullable CheckpointFile file) {
		this.storage = storage;
		this.file = file;
		this.marks = CompactionMarks.read(storage, term);
	}

	/**
	 * Loads the index. {@code term} is that of the last applied entry, and {@code file}
	 * is the checkpoint file, {@code null} for none.
	 */
	public static Loaded load(Storage storage, long term, @Nullable CheckpointFile file) {
		return new IndexLoader(storage, term, file).load();
	}

	private Loaded load() {
		Loaded base = fromCheckpoint();
		TreeIndex.Editor editor = base.index().edit();
		long last = base.revision();
		long changes = 0;
		byte[] first = Revision.encode(base.checkpointRevision() + 1, 0, false);
		try (Storage.Scan scan = this.storage.scan(Bucket.KEY, first, null)) {
			while (scan.next()) {
				byte[] storedKey = scan.key();
				Revision at = Revision.decode(storedKey);
				add(editor, at, Revision.isTombstone(storedKey), KeyValues.decode(at.main(), at.sub(), scan.value()));
				last = at.main();
				changes++;
			}
		}
		if (this.file != null && base.checkpointRevision() == 0 && changes >= this.file.minChanges()) {
			logger.warn("There is no checkpoint of the index; read all {} changes", changes);
		}
		return new Loaded(editor.snapshot(), Longs.max(last, this.marks.scheduled(), this.marks.skipped().end()),
				this.marks, base.checkpointRevision(), changes);
	}

	/**
	 * Fills in the missing fields of an empty change. A restore adds this change when it
	 * raises the revision. The change is indexed under the empty key, so that compactions
	 * keep it and hashes match etcd's. No request can read the empty key.
	 */
	private static KeyValue completed(long main, KeyValue stored) {
		return (stored.getVersion() > 0) ? stored
				: stored.toBuilder().setCreateRevision(main).setModRevision(main).setVersion(1).build();
	}

	private static void add(TreeIndex.Editor index, Revision at, boolean tombstone, KeyValue read) {
		KeyValue stored = tombstone ? read : completed(at.main(), read);
		byte[] key = Bytes.of(stored.getKey());
		KeyIndex before = index.get(key);
		int sub = (int) at.sub();
		if (tombstone) {
			index.put(
					(before != null) ? before.delete(at.main(), sub) : KeyIndex.first(key, at.main(), sub, 0, 0, 0, 0));
		}
		else if (before == null) {
			index.put(KeyIndex.first(key, at.main(), sub, stored.getCreateRevision(), stored.getVersion(),
					stored.getLease(), stored.getValue().size()));
		}
		else {
			index.put(before.storedPut(at.main(), sub, stored.getCreateRevision(), stored.getVersion(),
					stored.getLease(), stored.getValue().size()));
		}
	}

	/** Loads the checkpoint, or an empty index if there is none. */
	private Loaded fromCheckpoint() {
		if (this.file != null) {
			try {
				CheckpointReader.Checkpoint checkpoint = new CheckpointReader(this.file).read();
				if (checkpoint != null) {
					check(checkpoint.header());
					return new Loaded(compacted(checkpoint.keys()), checkpoint.header().revision(), this.marks,
							checkpoint.header().revision(), 0);
				}
			}
			catch (StorageException ex) {
				logger.warn("The checkpoint of the index in {} cannot be used and is deleted: {}", this.file.path(),
						ex.getMessage());
				delete(this.file);
			}
		}
		return new Loaded(TreeIndex.empty(), 1, this.marks, 0, 0);
	}

	private void check(CheckpointHeader header) {
		if (header.revision() < this.marks.scheduled()) {
			throw new StorageException(
					"its revision " + header.revision() + " is below the compact revision " + this.marks.scheduled(),
					null);
		}
		// Reject a checkpoint that lacks changes which may still be in the storage. A
		// compaction finds changes through the index, so it would never remove those
		// changes, and a deleted key could reappear.
		if (header.compactRevision() > this.marks.finished()) {
			throw new StorageException(
					"the store has not finished its compaction, at revision " + header.compactRevision(), null);
		}
		Integer lastChange = CheckpointWriter.lastChange(this.storage, header.revision());
		if (lastChange == null || lastChange != header.lastChange()) {
			throw new StorageException("the store does not have its last change, at revision " + header.revision(),
					null);
		}
	}

	/** Applies the finished compactions to the keys of a checkpoint. */
	private TreeIndex compacted(KeyIndex[] keys) {
		int left = 0;
		for (int i = 0; i < keys.length; i++) {
			KeyIndex key = keys[i].compact(this.marks.finished());
			if (key != null) {
				keys[left++] = key;
			}
		}
		return TreeIndex.ofSorted(keys, left);
	}

	private static void delete(CheckpointFile file) {
		try {
			file.disk().delete(file.path());
			file.disk().syncDirectory(file.directory());
		}
		catch (StorageException ex) {
			logger.warn("{} could not be deleted", file.path(), ex);
		}
	}

	/**
	 * The result of loading the index.
	 *
	 * @param index the index
	 * @param revision the last revision
	 * @param compactions the progress of compactions
	 * @param checkpointRevision the revision of the checkpoint that was used, 0 for none
	 * @param changesRead the number of changes that were read from the storage
	 */
	public record Loaded(TreeIndex index, long revision, CompactionMarks compactions, long checkpointRevision,
			long changesRead) {
	}

}
