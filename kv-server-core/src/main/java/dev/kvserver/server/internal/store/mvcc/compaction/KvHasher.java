package dev.kvserver.server.internal.store.mvcc.compaction;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * Computes a {@link KvHash} (etcd-contract section 2.12, HashKV): a checksum of the
 * bucket's name and of all stored changes up to a revision.
 * <p>
 * The result must not depend on the progress of a compaction. A change at or below the
 * compact revision is therefore included only if two conditions hold. First, the
 * compaction keeps the change. Second, a compaction at the hashed revision would also
 * keep it. If a compaction at the hashed revision would keep nothing at all, etcd omits
 * the second condition. A tombstone exactly at the compact revision is never included,
 * since only some versions of etcd keep it.
 */
final class KvHasher {

	private final CRC32C crc = new CRC32C();

	private final StoreView view;

	private final long compactRevision;

	private final long revision;

	/**
	 * Creates a hasher.
	 * @param view a view at {@code revision} or later
	 * @param compactRevision the compact revision to use, normally the view's. The
	 * previous compact revision may be used if the view's compaction has not removed
	 * anything yet
	 * @param revision the last revision to hash
	 */
	KvHasher(StoreView view, long compactRevision, long revision) {
		this.view = view;
		this.compactRevision = compactRevision;
		this.revision = revision;
	}

	/** Computes the hash that HashKV returns. */
	int compute() {
		return compute(isAnyKept(false), () -> false);
	}

	/**
	 * Computes the hash that etcd computes during a compaction at {@link #revision}. The
	 * result is undefined if the computation was stopped.
	 */
	int computeForCompaction(BooleanSupplier stopped) {
		return compute(isAnyKept(true), stopped);
	}

	private int compute(boolean anyKept, BooleanSupplier stopped) {
		this.crc.update("key".getBytes(StandardCharsets.US_ASCII));
		byte[] end = Revision.encode(Math.max(0, this.revision + 1), 0, false);
		long keptAt = anyKept ? this.revision : this.compactRevision;
		try (Storage.Scan scan = this.view.values().storage().scan(Bucket.KEY, Revision.encode(0, 0, false), end)) {
			while (!stopped.getAsBoolean() && scan.next()) {
				byte[] key = scan.key();
				ByteBuffer value = scan.borrowValue();
				if (counts(key, value, keptAt)) {
					this.crc.update(key);
					this.crc.update(value);
				}
			}
		}
		return (int) this.crc.getValue();
	}

	private boolean counts(byte[] key, ByteBuffer value, long keptAt) {
		Revision at = Revision.decode(key);
		if (at.main() > this.compactRevision) {
			return true;
		}
		if (Revision.isTombstone(key)) {
			return false;
		}
		KeyIndex index = this.view.index().get(KeyValues.decodeKey(at.main(), at.sub(), value));
		return index != null && at.equals(index.at(keptAt));
	}

	/**
	 * Whether a compaction at the hashed revision would keep any change. Tombstones count
	 * only if {@code orTombstone} is true.
	 */
	private boolean isAnyKept(boolean orTombstone) {
		TreeIndex.Cursor cursor = this.view.index().cursor(new byte[0]);
		for (KeyIndex key = cursor.next(); key != null; key = cursor.next()) {
			if (key.isLiveAt(this.revision) || (orTombstone && key.isDeletedAt(this.revision))) {
				return true;
			}
		}
		return false;
	}

}
