/**
 * What the options of a server know about its backups.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.backup;

import org.jspecify.annotations.NullMarked;
