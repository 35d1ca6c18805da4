package dev.kvserver.raft.internal.member;

import java.nio.file.Path;
import java.util.function.IntConsumer;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.EpochPosition;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.StoredEpochs;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.slf4j.Logger;

/**
 * The files of another member's store, which must not replace the local store unless they
 * are intact. All methods block on the disk.
 *
 * @param files their directory
 * @param index an entry that they must contain
 */
public record ReceivedState(Path files, long index) {

	private static final Logger logger = LimitedLogger.withoutLimits(ReceivedState.class);

	/**
	 * Throws a {@link StorageException} unless the files are intact and recent enough.
	 * Returns an upper bound of their history, in which the last epoch is open-ended.
	 * @param level receives their format level
	 */
	EpochHistory verify(IntConsumer level) {
		try (Storage saved = RocksStorage.openSaved(this.files)) {
			level.accept(FormatLevel.read(saved));
			long applied = AppliedIndex.read(saved);
			if (applied < this.index) {
				throw new StorageException(
						"the store in %s ends at entry %d (expected: >= %d)".formatted(this.files, applied, this.index),
						null);
			}
			return new EpochPosition(StoredEpochs.read(saved), Long.MAX_VALUE, 0).history();
		}
	}

	/**
	 * Verifies the files, which may have been on disk for a while before this startup. If
	 * they are damaged, deletes them, so that the leader sends them again.
	 * @return whether they are intact
	 */
	public boolean verifyOrDelete(Disk disk) {
		try {
			// The data directory was prepared for the files' format level when they were
			// received.
			verify((level) -> {
			});
			return true;
		}
		catch (StorageException ex) {
			logger.warn("The state that this member has received cannot be used, and is deleted: {}", ex.getMessage());
			disk.deleteTree(this.files);
			return false;
		}
	}

}
