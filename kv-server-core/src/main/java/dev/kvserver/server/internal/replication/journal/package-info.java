/**
 * The changes that wait for a backup.
 * <p>
 * The history of keys is in the store anyway. So each member only copies the changes of
 * leases and users into the {@code BackupJournal}, in the batch that applies them.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication.journal;

import org.jspecify.annotations.NullMarked;
