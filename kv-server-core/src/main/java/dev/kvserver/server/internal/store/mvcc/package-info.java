/**
 * The key index, transactions, history and compaction.
 * <p>
 * Start reading at {@code MvccStore}, {@code StoreView} and {@code TreeIndex}.
 * <p>
 * {@code KeyIndex} has the newest change of a key, and the positions and sizes of older
 * ones. Values are read from the storage, or from the {@code ValueCache}.
 * <p>
 * The stored format is that of etcd: a revision (8 bytes, {@code _}, 8 bytes, and
 * {@code t} for a tombstone) and the protobuf message {@code KeyValue}.
 * <p>
 * A compaction takes effect when it is applied. The log thread then removes the compacted
 * revisions in small steps between batches. Before that, a background thread hashes the
 * history, since etcd's members compare the hashes of compacted revisions.
 * <p>
 * At the start, the index is built from the stored history, or from a checkpoint
 * ({@code Checkpoints}) and the history after it. Checkpoints are written in the
 * background from an immutable view. An incomplete or outdated checkpoint is ignored and
 * deleted.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.mvcc;

import org.jspecify.annotations.NullMarked;
