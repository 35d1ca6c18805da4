/**
 * Assembles a server. The ports use a {@code StoreServer}, which is either the {@code
 * LocalStoreServer} or a decorator around it. The {@code LocalStoreServer} uses the
 * current engine.
 * <p>
 * Start reading at {@code ServerRuntime} and {@code ServerProvider}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.engine.runtime;

import org.jspecify.annotations.NullMarked;
