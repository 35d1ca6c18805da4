package dev.kvserver.server.internal.store.mvcc.index;

/**
 * How much of the store is current data, and how much is history that a compaction can
 * remove. Sizes are estimates.
 *
 * @param revision the current revision
 * @param compactRevision the revision of the last compaction, -1 for none
 * @param removing whether compacted revisions still have to be removed; they count as
 * history until then
 * @param liveBytes the stored size of the existing keys with their current values
 * @param obsoleteBytes the stored size of earlier values and of deletions
 * @param obsoleteIndexBytes the heap that earlier values and deleted keys need in the
 * index
 */
public record HistorySize(long revision, long compactRevision, boolean removing, long liveBytes, long obsoleteBytes,
		long obsoleteIndexBytes) {

	/**
	 * Returns the history's heap usage. {@code withValues} is true if the storage keeps
	 * the values in memory, and false if it keeps them on disk.
	 */
	public long obsoleteHeapBytes(boolean withValues) {
		return this.obsoleteIndexBytes + (withValues ? this.obsoleteBytes : 0);
	}

}
