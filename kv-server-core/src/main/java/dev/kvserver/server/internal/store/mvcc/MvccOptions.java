package dev.kvserver.server.internal.store.mvcc;

/**
 * Limits of the store.
 *
 * @param valueCacheBytes the maximum size of cached values in bytes; 0 to read each value
 * from the storage
 * @param compactionBatchLimit the number of revisions that a compaction removes in one
 * step on the apply thread. Must be above 0. A key that has nothing to remove counts as
 * one revision
 */
public record MvccOptions(long valueCacheBytes, int compactionBatchLimit) {

}
