/**
 * Keeps changes until they have been backed up.
 * <p>
 * The store already has the history of the keys. So each member copies only the changes
 * to leases and users into the {@code BackupJournal}. Each copy is written in the same
 * batch as the change itself.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.backup;

import org.jspecify.annotations.NullMarked;
