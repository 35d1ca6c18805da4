/**
 * The backup settings that are part of a server's options.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.backup;

import org.jspecify.annotations.NullMarked;
