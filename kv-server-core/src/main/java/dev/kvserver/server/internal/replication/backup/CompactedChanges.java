package dev.kvserver.server.internal.replication.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;

import static java.util.Objects.requireNonNull;

/**
 * Holds copies of changes to keys when a compaction removes those changes before they
 * have been archived. Usually there are none, since compactions keep the recent history.
 * Immutable.
 *
 * @param from the revision after which all changes are here or in the store
 * @param last the revision after which the store has all changes
 * @param changes the changes from revision {@code from} to {@code last}, both inclusive,
 * in order
 */
record CompactedChanges(long from, long last, List<StoredChange> changes) {

	private static final int CHANGE_BYTES = 112;

	/**
	 * Returns an instance without copies, for a store with the given compact revision.
	 */
	static CompactedChanges none(long compactRevision) {
		return new CompactedChanges(compactRevision, compactRevision, List.of());
	}

	/**
	 * Copies what a new compaction is about to remove. Blocks on the disk.
	 * @param archived the last archived revision; its changes are copied too, but are
	 * needed only to compute the revision's fingerprint
	 * @param maxBytes the limit above which all copies are discarded
	 */
	CompactedChanges compacting(Storage storage, long compactRevision, long archived, long maxBytes) {
		if (archived >= compactRevision || archived < this.from) {
			return none(compactRevision);
		}
		List<StoredChange> copies = new ArrayList<>();
		long size = 0;
		for (StoredChange change : this.changes) {
			if (change.revision() >= archived && change.revision() < this.last) {
				copies.add(change);
				size += bytes(change);
			}
		}
		try (Storage.Scan scan = scan(storage, Math.max(archived, this.last), compactRevision)) {
			while (size <= maxBytes && scan.next()) {
				StoredChange change = read(scan);
				copies.add(change);
				size += bytes(change);
			}
		}
		return (size <= maxBytes) ? new CompactedChanges(archived, compactRevision, copies) : none(compactRevision);
	}

	private static long bytes(StoredChange change) {
		return CHANGE_BYTES + (long) requireNonNull(change.value()).length;
	}

	/** Opens a scan over the stored changes between two revisions, both inclusive. */
	static Storage.Scan scan(Storage storage, long first, long last) {
		return storage.scan(Bucket.KEY, Revision.encode(Math.max(0, first), 0, false),
				Revision.encode(Math.max(first, last + 1), 0, false));
	}

	static StoredChange read(Storage.Scan scan) {
		byte[] key = scan.key();
		return new StoredChange(StoredChange.Table.KEY, 0, Revision.decode(key).main(), key, scan.value());
	}

	/**
	 * Reads the changes between two revisions, both inclusive.
	 * @param stored a scan over these revisions. It must have been opened before the
	 * caller obtained this instance
	 */
	void forEach(Storage.Scan stored, long first, long end, Consumer<StoredChange> consumer) {
		for (StoredChange change : this.changes) {
			if (change.revision() >= first && change.revision() <= end) {
				consumer.accept(change);
			}
		}
		while (stored.next()) {
			StoredChange change = read(stored);
			if (this.changes.isEmpty() || change.revision() > this.last) {
				consumer.accept(change);
			}
		}
	}

}
