/**
 * The contract between a server and the module that makes its backups. Start with
 * {@code BackupSource}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.backup;

import org.jspecify.annotations.NullMarked;
