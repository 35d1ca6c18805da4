package dev.kvserver.server.internal.access;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StateHash;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.snapshot.SnapshotMerge;
import dev.kvserver.server.internal.store.snapshot.StateHasher;
import dev.kvserver.server.internal.store.snapshot.StoredTables;
import org.jspecify.annotations.Nullable;

/**
 * Works with snapshot files in etcd's format, without a server. All methods block, and
 * fail with a {@link RestoreException} if a file is invalid.
 */
public final class KvSnapshotFiles {

	private KvSnapshotFiles() {
	}

	/**
	 * Writes the state that results from a snapshot and later changes. The result has no
	 * history, no members and no alarms. Needs up to 100 bytes of the heap for each key,
	 * besides the leases and users.
	 * @param snapshot the snapshot, whose checksum is not verified
	 * @param changes a source that passes the changes after the snapshot to the given
	 * consumer, in order within each table; called twice
	 * @param revision the revision of the result, at least the revision of the last
	 * change
	 * @param formatLevel the format level of the changes; the result has this level or
	 * the snapshot's level, whichever is higher
	 * @param history the initial epoch history of a server that is restored from the
	 * result; {@code null} if the revision is not a {@linkplain EpochHistory#safeRevision
	 * safe} one
	 * @param target the file to create
	 * @param progress called often with the number of bytes that were read since its last
	 * call; may throw to end the work
	 * @throws IOException if the target cannot be written
	 */
	public static void merge(Path snapshot, Consumer<Consumer<StoredChange>> changes, long revision, int formatLevel,
			@Nullable EpochHistory history, Path target, LongConsumer progress) throws IOException {
		SnapshotMerge.write(snapshot, changes, revision, formatLevel, history, target, progress, Build.CURRENT);
	}

	/**
	 * Checks a result of {@link #merge} as a restore does, and hashes it.
	 * @param merged the file
	 * @return the hash that a server with the same state has
	 */
	public static StateHash hash(Path merged) {
		DatabaseImport.open(merged, 0, Build.CURRENT).close();
		return StateHasher.of(merged);
	}

	/**
	 * Reads the keys of a result of {@link #merge}.
	 * @param merged the file
	 * @param consumer receives each key once, in the order of their last changes
	 */
	public static void readKeys(Path merged, Consumer<KeyValue> consumer) {
		StoredTables.readKeys(merged, consumer);
	}

}
