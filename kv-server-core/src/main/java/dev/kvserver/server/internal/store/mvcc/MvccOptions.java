package dev.kvserver.server.internal.store.mvcc;

/**
 * Limits of the store.
 *
 * @param valueCacheBytes the maximum size of cached values in bytes; 0 to read each value
 * from the storage
 * @param compactionBatchLimit the number of revisions that a compaction removes in one
 * turn of the apply thread, above 0; a key without compacted revisions counts as one
 */
public record MvccOptions(long valueCacheBytes, int compactionBatchLimit) {

}
