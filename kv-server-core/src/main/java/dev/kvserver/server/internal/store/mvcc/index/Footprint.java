package dev.kvserver.server.internal.store.mvcc.index;

/**
 * The logical sizes of a store. They are estimates from its index, and do not depend on
 * where this server keeps the values.
 *
 * @param sizeBytes the size of a storage in memory with all keys and their history
 * @param memoryHeapBytes the heap that the store takes with such a storage
 * @param indexBytes the heap that it takes with a storage on a disk
 * @param liveIndexBytes the part of that which no compaction frees
 * @param liveMemoryHeapBytes the part of {@code memoryHeapBytes} that no compaction frees
 */
public record Footprint(long sizeBytes, long memoryHeapBytes, long indexBytes, long liveIndexBytes,
		long liveMemoryHeapBytes) {

	/** Returns the heap of the store, with the values in memory or on a disk. */
	public long heapBytes(boolean withValues) {
		return withValues ? this.memoryHeapBytes : this.indexBytes;
	}

	/** Returns the part of {@link #heapBytes} that no compaction frees. */
	public long liveHeapBytes(boolean withValues) {
		return withValues ? this.liveMemoryHeapBytes : this.liveIndexBytes;
	}

}
