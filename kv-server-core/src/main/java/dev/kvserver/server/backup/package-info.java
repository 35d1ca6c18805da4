/**
 * What a server offers to the module that makes its backups.
 * <p>
 * Public for that module. Applications only pass a {@code KvBackup} to the options.
 */
@NullMarked
package dev.kvserver.server.backup;

import org.jspecify.annotations.NullMarked;
