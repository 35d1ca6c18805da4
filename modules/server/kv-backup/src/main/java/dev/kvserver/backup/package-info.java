/**
 * Backups of a server. {@link dev.kvserver.backup.BackupOptions} turns them on, and
 * {@link dev.kvserver.backup.Backups} lists, verifies and restores them.
 * <p>
 * Public: applications may use the types without {@link dev.kvserver.api.KvSpi}.
 */
@NullMarked
package dev.kvserver.backup;

import org.jspecify.annotations.NullMarked;
