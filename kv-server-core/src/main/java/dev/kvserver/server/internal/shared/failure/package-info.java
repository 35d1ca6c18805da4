/**
 * Startup failures that the starter and the command explain in their own terms, and the
 * cancellation of a start.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.shared.failure;

import org.jspecify.annotations.NullMarked;
