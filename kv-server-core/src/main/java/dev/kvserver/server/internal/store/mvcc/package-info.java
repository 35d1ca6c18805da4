/**
 * The key index, transactions, history and compaction.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.mvcc;

import org.jspecify.annotations.NullMarked;
