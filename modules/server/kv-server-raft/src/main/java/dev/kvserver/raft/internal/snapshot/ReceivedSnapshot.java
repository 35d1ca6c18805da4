package dev.kvserver.raft.internal.snapshot;

import java.nio.file.Path;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state received from another member, which replaces the local state when the server
 * is next opened. All steps can be repeated after a crash.
 */
public final class ReceivedSnapshot {

	private static final Logger logger = LoggerFactory.getLogger(ReceivedSnapshot.class);

	private static final Disk DISK = new FileDisk();

	private static final String COMPLETE = "received";

	private static final String MARK = "received-mark";

	private static final String INCOMPLETE = "receiving";

	private ReceivedSnapshot() {
	}

	/**
	 * Returns a completely received state.
	 * @param directory the directory of the {@link SnapshotStore}; may be absent
	 * @return the state, {@code null} if there is none
	 */
	public static @Nullable SavedState find(Path directory) {
		Path complete = directory.resolve(COMPLETE);
		SnapshotMeta received = DISK.exists(complete) ? SnapshotMark.read(directory.resolve(MARK)) : null;
		return (received != null) ? new SavedState(complete, received.getLastIncludedIndex()) : null;
	}

	/**
	 * Deletes the files after the store has imported them. Must be called before the
	 * {@link SnapshotStore} is opened. Blocks on the disk.
	 * @param directory an existing directory
	 * @param appliedIndex the index of the last entry that is applied to the store
	 * @throws StorageException if the store has not imported them
	 */
	public static void discardImported(Path directory, long appliedIndex) {
		Path complete = directory.resolve(COMPLETE);
		SnapshotMeta received = DISK.exists(complete) ? SnapshotMark.read(directory.resolve(MARK)) : null;
		if (received != null) {
			if (appliedIndex < received.getLastIncludedIndex()) {
				throw new StorageException("the store ends at entry %d, but %s reaches to entry %d"
					.formatted(appliedIndex, complete, received.getLastIncludedIndex()), null);
			}
			SnapshotMeta own = SnapshotMark.read(SnapshotMark.path(directory));
			if (own == null || own.getLastIncludedIndex() < received.getLastIncludedIndex()) {
				SnapshotMark.write(SnapshotMark.path(directory), received);
			}
		}
		DISK.deleteTree(complete);
		DISK.delete(directory.resolve(MARK));
		DISK.deleteTree(directory.resolve(INCOMPLETE));
	}

	/** Creates an empty directory for a state that is being received. */
	static Path begin(Path directory) {
		Path incomplete = directory.resolve(INCOMPLETE);
		DISK.deleteTree(incomplete);
		DISK.createDirectories(incomplete);
		return incomplete;
	}

	/**
	 * Deletes an incomplete state, which has to be received again from the start.
	 */
	static void abort(Path directory) {
		try {
			DISK.deleteTree(directory.resolve(INCOMPLETE));
		}
		catch (StorageException ex) {
			logger.warn("An incomplete snapshot could not be deleted. It is deleted at the next start", ex);
		}
	}

	/** Completes a state after all its files are durable. */
	static void complete(Path directory, SnapshotMeta mark) {
		Path incomplete = directory.resolve(INCOMPLETE);
		DISK.syncDirectory(incomplete);
		DISK.deleteTree(directory.resolve(COMPLETE));
		SnapshotMark.write(directory.resolve(MARK), mark);
		DISK.rename(incomplete, directory.resolve(COMPLETE));
		DISK.syncDirectory(directory);
	}

}
