/**
 * Exceptions for failures of the server and of its start.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.failure;

import org.jspecify.annotations.NullMarked;
