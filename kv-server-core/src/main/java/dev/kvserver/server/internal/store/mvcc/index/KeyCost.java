package dev.kvserver.server.internal.store.mvcc.index;

import dev.kvserver.server.internal.store.storage.MemoryStorage;

/**
 * The overhead of a key, in addition to the stored bytes of its name and its value.
 *
 * @param heapBytes the key's share of {@code MvccStore.heapBytes}
 * @param storedBytes the key's share of the storage size
 * @param storedInHeap whether the stored bytes are in the heap, too
 */
public record KeyCost(long heapBytes, long storedBytes, boolean storedInHeap) {

	/**
	 * The heap usage of an earlier change in the index: two longs, and some spare room.
	 */
	public static final int OLDER_CHANGE_BYTES = 20;

	/**
	 * The bytes that a stored deletion needs for its revision, a protobuf tag and a
	 * length field, in addition to the key.
	 */
	private static final int TOMBSTONE_BYTES = 24;

	/** Returns the cost of a key with a lease, for an in-memory or an on-disk storage. */
	public static KeyCost of(int keyLength, boolean storedInHeap) {
		long stored = storedInHeap ? MemoryStorage.heapBytesOf(KeyIndex.CHANGE_BYTES) + deletionBytes(keyLength) : 0;
		return new KeyCost(KeyIndex.leasedHeapBytes(keyLength) + stored, KeyIndex.CHANGE_BYTES, storedInHeap);
	}

	/** Returns the heap that a key without a lease takes in the index. */
	public static long unleasedIndexBytes(int keyLength) {
		return KeyIndex.leasedHeapBytes(keyLength) - KeyIndex.LEASE_BYTES;
	}

	/** Returns the heap that an in-memory storage needs to record a key's deletion. */
	public static long deletionBytes(int keyLength) {
		return MemoryStorage.heapBytesOf(TOMBSTONE_BYTES + keyLength);
	}

}
