package dev.kvserver.server.internal.store.mvcc.compaction;

/**
 * A hash of the stored history, equal to etcd's hash for the same history.
 *
 * @param hash CRC32-Castagnoli
 * @param revision the last hashed revision
 * @param compactRevision the compact revision that was used, -1 for none
 * @param currentRevision the store's revision when the hash was computed
 */
public record KvHash(int hash, long revision, long compactRevision, long currentRevision) {
}
