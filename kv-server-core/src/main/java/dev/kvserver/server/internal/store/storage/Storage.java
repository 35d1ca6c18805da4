package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;

/**
 * An ordered key-value storage that is divided into buckets and changed only by atomic
 * batches. Keys are ordered by unsigned byte comparison.
 * <p>
 * A written batch is visible immediately, and durable after the next {@link #flush()}.
 * Until then, the batch's requests can be recovered from the log. After a crash, the
 * store contains all batches up to some point in the write order, including at least
 * those written before the last flush. No batch is applied in part.
 * <p>
 * Reads and {@link #flush} may come from any thread, {@link #write} from one thread at a
 * time. An I/O failure is a {@link StorageException}; after {@code write} has failed, the
 * store must not be used any more.
 */
public interface Storage extends AutoCloseable {

	/**
	 * Reads one value. May block on the disk.
	 * @param bucket the bucket
	 * @param key the key
	 * @return the value, which the caller must not change, or {@code null} if absent
	 */
	byte @Nullable [] get(Bucket bucket, byte[] key);

	/**
	 * Reads several values, which is fastest for keys in ascending order. May block on
	 * the disk.
	 * @return the values as {@link #get} returns them, in the order of the keys
	 */
	default List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys) {
		List<byte @Nullable []> values = new ArrayList<>(keys.size());
		keys.forEach((key) -> values.add(get(bucket, key)));
		return values;
	}

	/**
	 * Reads one value if it is in memory. Does not block.
	 * @param bucket the bucket
	 * @param key the key
	 * @return the value, which the caller must not change, or {@code null} if it is not
	 * in memory or absent
	 */
	default byte @Nullable [] peek(Bucket bucket, byte[] key) {
		return get(bucket, key);
	}

	/**
	 * Iterates over keys in ascending order, in the state at the time of the call. Blocks
	 * on the disk; the scan must be closed.
	 * @param bucket the bucket
	 * @param from the first key, inclusive
	 * @param end the exclusive end, or {@code null} for none
	 * @return the scan, before its first entry
	 */
	Scan scan(Bucket bucket, byte[] from, byte @Nullable [] end);

	/**
	 * Pins the state of all buckets at the time of the call for later scans. The result
	 * must be closed, since the space of replaced values is not released until then.
	 */
	Pinned pin();

	/**
	 * Creates an empty batch for {@link #write}. It may be reused after {@code clear()}.
	 */
	WriteBatch newBatch();

	/**
	 * Applies all of a batch, or nothing. Does not wait for the disk.
	 * @param batch the batch; it may be cleared and reused afterwards
	 */
	void write(WriteBatch batch);

	/**
	 * Makes everything written before this call durable. Blocks.
	 */
	void flush();

	/**
	 * Makes everything written before this call durable, and saves a copy to another
	 * directory. The copy has the state of all buckets at a single point in time during
	 * the call. Blocks, but reads and writes can continue concurrently. The saved files
	 * are verified. Any thread.
	 * @param directory the directory to create, whose parent must exist. Files that never
	 * change are linked there if the file system supports this
	 */
	default void save(Path directory) {
		throw new StorageException("data in memory cannot be saved to " + directory, null);
	}

	/**
	 * Sets the listener that is notified when a call finds that a file is damaged or
	 * missing.
	 * @param listener receives a description on the thread of that call, before the call
	 * fails; must not block
	 */
	default void onDamage(Consumer<String> listener) {
	}

	/**
	 * Verifies all files if damage was found earlier, whether by this process or by a
	 * previous one. Blocks on the disk.
	 * @throws StorageException if they are still damaged
	 */
	default void verifyAfterDamage() {
	}

	/**
	 * Releases the space of deleted data. Blocks, possibly for a long time; reads and
	 * writes can continue concurrently. Any thread.
	 */
	default void defragment() {
	}

	/**
	 * The size of the store.
	 * @return bytes, an estimate
	 */
	long sizeBytes();

	/**
	 * The size without the space of deleted data, at most {@link #sizeBytes()}.
	 * @param historyBytes the size of the entries in {@link Bucket#KEY}; the caller
	 * supplies it because an on-disk store cannot distinguish these entries from deleted
	 * ones without reading them
	 * @return bytes, an estimate
	 */
	default long sizeInUseBytes(long historyBytes) {
		return sizeBytes();
	}

	/**
	 * The size of the stored data on the heap.
	 * @return bytes, an estimate; 0 if it is on a disk
	 */
	default long heapBytes() {
		return 0;
	}

	/** Whether the entries are in the heap, and not on a disk. */
	default boolean isInHeap() {
		return false;
	}

	@Override
	void close();

	/** The state of all buckets at one time. Used by one thread at a time. */
	interface Pinned extends AutoCloseable {

		/**
		 * Iterates over all keys of a bucket in ascending order. May be called
		 * repeatedly. Blocks on the disk; the scan must be closed before the pinned
		 * state.
		 * @param bucket the bucket
		 * @return the scan, before its first entry
		 */
		Scan scan(Bucket bucket);

		@Override
		void close();

	}

	/** Iterates over a bucket. Used by one thread. */
	interface Scan extends AutoCloseable {

		/**
		 * Moves to the next entry.
		 * @return {@code false} at the end
		 */
		boolean next();

		/**
		 * The current key.
		 * @return the bytes, which remain valid after the scan; the caller must not
		 * change them
		 */
		byte[] key();

		/**
		 * The current value.
		 * @return the bytes, which remain valid after the scan; the caller must not
		 * change them
		 */
		byte[] value();

		/**
		 * Returns the current value for a background scan of the whole store. It may
		 * reuse a buffer to avoid garbage collection pauses, and may pause in favor of
		 * writes.
		 * @return a buffer over the beginning of an array; only valid until
		 * {@link #next()}, and its bytes must not be changed
		 */
		default ByteBuffer borrowValue() {
			return ByteBuffer.wrap(value());
		}

		@Override
		void close();

	}

}
