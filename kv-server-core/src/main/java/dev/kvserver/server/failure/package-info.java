/**
 * Exceptions for server failures, including startup failures.
 * <p>
 * Public: applications may use these types.
 */
@NullMarked
package dev.kvserver.server.failure;

import org.jspecify.annotations.NullMarked;
