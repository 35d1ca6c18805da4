/**
 * Applies committed requests to the state of the server.
 * <p>
 * Start reading at {@code ApplyLoop} and {@code TxnApplier}.
 * <p>
 * Data for the response, such as deleted keys, is read while the request is applied
 * ({@code ResponseBuilder}). If that fails, the request is still applied, but the caller
 * receives an error. When the log is replayed, nothing is read.
 * <p>
 * Each term starts with an empty entry and the name of the member, and the log of a new
 * cluster with its peer URLs and version ({@code TermStart}), as in etcd.
 * <p>
 * A committed entry cannot be refused, and a small one can delete all keys. So the memory
 * that it needs is either bounded, or counted in the {@code HeapQuota} before. Each live
 * key reserves the memory for its deletion: a small {@code Tombstone}, and the stored
 * deletion if the data is in memory. A long history reserves its next array, and a role
 * the copies that a change of it needs ({@code AuthQuota}).
 * <p>
 * {@code ApplyLoop} writes, publishes and responds whenever the entries have staged 1 MB
 * or 2,000 changes. One entry is always one write. A large {@code RocksWriteBatch}
 * continues in native memory, and the store keeps neither the events nor the copied
 * values of a large revision. Watchers read it from the storage.
 * <p>
 * A replay, or a member that catches up, can be faster than the removal of compacted
 * revisions. If that takes it above the heap quota, it removes them before the next
 * entries, and skips the hash of that compaction.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.apply;

import org.jspecify.annotations.NullMarked;
