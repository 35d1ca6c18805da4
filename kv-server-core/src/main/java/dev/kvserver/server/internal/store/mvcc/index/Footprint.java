package dev.kvserver.server.internal.store.mvcc.index;

/**
 * The logical sizes of a store. They are estimates from its index, and do not depend on
 * where this server keeps the values.
 *
 * @param sizeBytes the size of an in-memory storage with all keys and their history
 * @param memoryHeapBytes the heap that the store takes with an in-memory storage
 * @param indexBytes the heap that the store takes with an on-disk storage
 * @param liveIndexBytes the part of {@code indexBytes} that no compaction frees
 * @param liveMemoryHeapBytes the part of {@code memoryHeapBytes} that no compaction frees
 */
public record Footprint(long sizeBytes, long memoryHeapBytes, long indexBytes, long liveIndexBytes,
		long liveMemoryHeapBytes) {

	/**
	 * Returns the store's heap usage. {@code withValues} is true if the storage keeps the
	 * values in memory, and false if it keeps them on disk.
	 */
	public long heapBytes(boolean withValues) {
		return withValues ? this.memoryHeapBytes : this.indexBytes;
	}

	/** Returns the part of {@link #heapBytes} that no compaction frees. */
	public long liveHeapBytes(boolean withValues) {
		return withValues ? this.liveMemoryHeapBytes : this.liveIndexBytes;
	}

}
