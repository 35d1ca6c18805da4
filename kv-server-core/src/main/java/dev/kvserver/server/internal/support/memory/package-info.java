/**
 * Limits for the memory that clients cause the server to use.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.memory;

import org.jspecify.annotations.NullMarked;
