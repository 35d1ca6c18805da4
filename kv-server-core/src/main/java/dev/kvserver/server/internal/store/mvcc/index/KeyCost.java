package dev.kvserver.server.internal.store.mvcc.index;

import dev.kvserver.server.internal.store.storage.MemoryStorage;

/**
 * What a key costs in addition to the stored bytes of its name and its value.
 *
 * @param heapBytes its part of {@code MvccStore.heapBytes}
 * @param storedBytes its part of the size of the storage
 * @param storedInHeap whether the stored bytes are in the heap, too
 */
public record KeyCost(long heapBytes, long storedBytes, boolean storedInHeap) {

	/** The heap of an earlier change in the index: two longs, and some spare room. */
	public static final int OLDER_CHANGE_BYTES = 20;

	/** What a stored deletion has besides the key: the revision, a tag and a length. */
	private static final int TOMBSTONE_BYTES = 24;

	/** Returns the cost of a key with a lease, in a storage in memory or on a disk. */
	public static KeyCost of(int keyLength, boolean storedInHeap) {
		long stored = storedInHeap ? MemoryStorage.heapBytesOf(KeyIndex.CHANGE_BYTES) + deletionBytes(keyLength) : 0;
		return new KeyCost(KeyIndex.leasedHeapBytes(keyLength) + stored, KeyIndex.CHANGE_BYTES, storedInHeap);
	}

	/** Returns the heap that a key without a lease takes in the index. */
	public static long unleasedIndexBytes(int keyLength) {
		return KeyIndex.leasedHeapBytes(keyLength) - KeyIndex.LEASE_BYTES;
	}

	/** Returns the heap that a storage in memory needs for the deletion of a key. */
	public static long deletionBytes(int keyLength) {
		return MemoryStorage.heapBytesOf(TOMBSTONE_BYTES + keyLength);
	}

}
