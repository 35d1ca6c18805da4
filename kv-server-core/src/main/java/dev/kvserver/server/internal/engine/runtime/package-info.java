/**
 * Puts a server together: its ports use a {@code StoreServer}, which is the local one or
 * a decorator around it, and the local one uses the current engine.
 * <p>
 * Start reading at {@code ServerRuntime} and {@code ServerProvider}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.runtime;

import org.jspecify.annotations.NullMarked;
