/**
 * What a user interface needs to know beyond etcd's API: folders, search, history, leases
 * and queues, each within the ranges that the caller may read.
 * <p>
 * Start reading at {@code InspectService}.
 * <p>
 * {@code Inspect} reads one {@code StoreView} through {@code VisibleKeys}, which only has
 * the caller's ranges. {@code FolderReader} jumps from child to child with the counts of
 * the index. {@code ChangeReader} takes history and differences from the index alone.
 * <p>
 * Undo and import are written by the console, as transactions that compare each key.
 * {@code RestoreRule} decides what returns, for an undo ({@code UndoReader}) and for the
 * backups ({@code PrefixRestore}).
 * <p>
 * {@code Inspect.BackUp} is the only method that does more than read. It is in the core
 * ({@code BackUpService}), and a replica passes it to the leader.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.console.internal;

import org.jspecify.annotations.NullMarked;
