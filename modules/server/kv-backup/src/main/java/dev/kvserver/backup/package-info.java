/**
 * The options of backups. To keep backups in another kind of storage, implement
 * {@link dev.kvserver.backup.BackupLocation} and {@link dev.kvserver.backup.BackupStore}.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.backup;

import org.jspecify.annotations.NullMarked;
