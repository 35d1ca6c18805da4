/**
 * The store of keys and their history, and the transactions that change it.
 * <p>
 * Start reading at {@code MvccStore} and {@code WriteTxn}. The store is assembled from
 * four subpackages: {@code index} has the keys, {@code view} reads them at one revision,
 * {@code compaction} removes old revisions, and {@code checkpoint} saves and loads the
 * index. The subpackage {@code browse} builds on the store, and answers the queries of
 * the console.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.mvcc;

import org.jspecify.annotations.NullMarked;
