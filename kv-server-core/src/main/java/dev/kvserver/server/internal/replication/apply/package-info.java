/**
 * Applies committed requests to the state of the server.
 * <p>
 * Start reading at {@code ApplyLoop} and {@code TxnApplier}.
 * <p>
 * Data for the response, such as deleted keys, is read while the request is applied
 * ({@code ResponseBuilder}). If that fails, the request is still applied, but the caller
 * receives an error. When the log is replayed, nothing is read.
 * <p>
 * As in etcd, each term starts with an empty entry and the member's name. The log of a
 * new cluster also starts with the peer URLs and the cluster version ({@code TermStart}).
 * <p>
 * A committed entry cannot be rejected, and even a small entry can delete all keys. So
 * the memory needed to apply an entry is either bounded, or counted against the
 * {@code HeapQuota} in advance. Each live key reserves the memory for its deletion: a
 * small {@code Tombstone} and, if the data is kept in memory, the stored record of the
 * deletion. A key with a long history reserves memory for growing the array that holds
 * its revisions. A role reserves memory for the copies that are made when the role
 * changes ({@code AuthQuota}).
 * <p>
 * Whenever the applied entries have staged 1 MB or 2,000 changes, {@code ApplyLoop}
 * writes the changes, publishes them and sends the responses. An entry is never split
 * across storage writes. A large {@code RocksWriteBatch} spills into native memory, and
 * the store keeps neither the events nor the copied values of a large revision. Watchers
 * read a large revision from the storage instead.
 * <p>
 * During a replay or while catching up, a member can apply entries faster than it removes
 * compacted revisions. If the member exceeds the heap quota as a result, it removes those
 * revisions before it applies further entries, and does not compute the hash for that
 * compaction.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.apply;

import org.jspecify.annotations.NullMarked;
