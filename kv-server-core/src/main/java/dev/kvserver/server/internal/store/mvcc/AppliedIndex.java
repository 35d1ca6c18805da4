package dev.kvserver.server.internal.store.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;

import com.google.common.primitives.Longs;

import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MetaKeys;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/** The index and term of the last log entry that a storage contains. */
public final class AppliedIndex {

	private AppliedIndex() {
	}

	/**
	 * Reads the index. Blocks on the disk.
	 * @param storage the storage
	 * @return the index of the last applied entry, 0 for none
	 */
	public static long read(Storage storage) {
		return number(storage, MetaKeys.CONSISTENT_INDEX);
	}

	/** Reads the applied index from a pinned state of the storage. Blocks on the disk. */
	public static long read(Storage.Pinned pin) {
		try (Storage.Scan scan = pin.scan(Bucket.META)) {
			while (scan.next()) {
				if (Arrays.equals(scan.key(), MetaKeys.CONSISTENT_INDEX)) {
					return ByteBuffer.wrap(scan.value()).getLong();
				}
			}
			return 0;
		}
	}

	/**
	 * Reads the term of the last applied entry. Blocks on the disk.
	 * @param storage the storage
	 * @return the term, 0 for none
	 */
	public static long readTerm(Storage storage) {
		return number(storage, MetaKeys.TERM);
	}

	/**
	 * Adds the index and term to a batch, so that they are written together with the
	 * changes that the log entries made.
	 */
	public static void put(WriteBatch batch, long index, long term) {
		batch.put(Bucket.META, MetaKeys.CONSISTENT_INDEX, Longs.toByteArray(index));
		batch.put(Bucket.META, MetaKeys.TERM, Longs.toByteArray(term));
	}

	private static long number(Storage storage, byte[] key) {
		byte[] stored = storage.get(Bucket.META, key);
		return (stored != null) ? ByteBuffer.wrap(stored).getLong() : 0;
	}

}
