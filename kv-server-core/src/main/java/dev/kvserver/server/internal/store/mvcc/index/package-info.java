/**
 * The in-memory index of all keys, with their cached values and their sizes.
 * <p>
 * Start reading at {@code TreeIndex} and {@code KeyIndex}. A {@code KeyIndex} has the
 * newest change of a key, and the positions and sizes of older ones. {@code ValueReader}
 * takes values from the {@code ValueCache} or from the storage.
 * <p>
 * The stored format is the same as etcd's: a revision (8 bytes, {@code _}, 8 bytes, and
 * {@code t} for a tombstone) and the protobuf message {@code KeyValue}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.mvcc.index;

import org.jspecify.annotations.NullMarked;
