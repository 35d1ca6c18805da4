/**
 * Exceptions for failures of the server and of its start.
 * <p>
 * Public: applications may use the types without {@link dev.kvserver.api.KvSpi}.
 */
@NullMarked
package dev.kvserver.server.failure;

import org.jspecify.annotations.NullMarked;
