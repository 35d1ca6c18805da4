package dev.kvserver.server.internal.store.snapshot;

import java.nio.file.Path;
import java.util.concurrent.CancellationException;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import dev.kvserver.server.internal.shared.backup.StateHash;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.store.bolt.BoltWriter;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.Storage;

/** Computes a {@link StateHash}. The order of the entries does not matter. */
public final class StateHasher {

	private static final HashFunction FUNCTION = Hashing.farmHashFingerprint64();

	/** The entry counts, indexed by table code. */
	private final long[] counts = new long[StoredChange.Table.values().length + 1];

	private long sum;

	private StateHasher() {
	}

	/** Hashes a snapshot file without history. Blocks. */
	public static StateHash of(Path file) {
		StateHasher hasher = new StateHasher();
		for (StoredChange.Table table : StoredChange.Table.values()) {
			StoredTables.read(file, table, (key, value) -> hasher.add(table, key, value));
		}
		return hasher.result();
	}

	/**
	 * Hashes the state of a server. Its index decides which changes are current, so the
	 * result does not depend on the code that restores backups. Blocks.
	 * @param pin the stored state
	 * @param view the index of the same state
	 */
	public static StateHash of(Storage.Pinned pin, StoreView view) {
		StateHasher hasher = new StateHasher();
		for (StoredChange.Table table : StoredChange.Table.values()) {
			try (Storage.Scan scan = pin.scan(StoredTables.bucket(table))) {
				while (scan.next()) {
					byte[] key = scan.key();
					byte[] value = scan.value();
					if (table != StoredChange.Table.KEY || view.isCurrent(Revision.decode(key), value)) {
						hasher.add(table, key, value);
					}
					requireNotInterrupted();
				}
			}
		}
		return hasher.result();
	}

	private static void requireNotInterrupted() {
		if (Thread.currentThread().isInterrupted()) {
			throw new CancellationException();
		}
	}

	/**
	 * Skips the empty entry that marks a bumped revision, and names that a snapshot
	 * cannot store.
	 */
	private void add(StoredChange.Table table, byte[] key, byte[] value) {
		if (value.length > 0 && BoltWriter.isKey(key)) {
			this.sum += FUNCTION.hashBytes(value).asLong()
					* ((FUNCTION.hashBytes(key).asLong() + 2L * table.code()) | 1);
			this.counts[table.code()]++;
		}
	}

	private StateHash result() {
		return new StateHash(this.sum, this.counts[StoredChange.Table.KEY.code()],
				this.counts[StoredChange.Table.LEASE.code()], this.counts[StoredChange.Table.AUTH_USERS.code()]);
	}

}
