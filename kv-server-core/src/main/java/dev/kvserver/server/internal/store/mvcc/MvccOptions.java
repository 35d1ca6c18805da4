package dev.kvserver.server.internal.store.mvcc;

/**
 * Limits of the store.
 *
 * @param valueCacheBytes the maximum size of cached values in bytes; 0 to read each value
 * from the storage
 * @param compactionBatchLimit the number of revisions that a compaction removes in one
 * turn of the apply thread, above 0; a key without compacted revisions counts as one
 * @param compactionHashes whether to hash the history before each compaction, which reads
 * all of it; see {@link MvccStore#hash}
 */
public record MvccOptions(long valueCacheBytes, int compactionBatchLimit, boolean compactionHashes) {

	/**
	 * Creates options with compaction hashes, as in etcd.
	 * @param valueCacheBytes the maximum size of cached values in bytes
	 * @param compactionBatchLimit the number of revisions removed per turn
	 */
	public MvccOptions(long valueCacheBytes, int compactionBatchLimit) {
		this(valueCacheBytes, compactionBatchLimit, true);
	}

	/**
	 * The defaults: no limit for values besides {@link MvccStore#limitValues}, 1,000
	 * revisions per turn.
	 */
	public static MvccOptions defaults() {
		return new MvccOptions(Long.MAX_VALUE, 1_000);
	}

}
