/**
 * Threads that repeatedly process the work of an
 * {@link dev.kvserver.server.internal.support.loop.Agent}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.loop;

import org.jspecify.annotations.NullMarked;
