/**
 * What a server offers to the module that makes its backups.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.backup;

import org.jspecify.annotations.NullMarked;
