/**
 * Removes compacted revisions, and hashes the history.
 * <p>
 * Start reading at {@code Compaction}. A compaction takes effect when it is applied. The
 * apply thread then removes the compacted revisions in small steps between batches.
 * Before that, a background thread hashes the history, since etcd's members compare the
 * hashes of compacted revisions.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.store.mvcc.compaction;

import org.jspecify.annotations.NullMarked;
