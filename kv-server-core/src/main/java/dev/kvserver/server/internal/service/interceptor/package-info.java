/**
 * Interceptors that delay, limit and log calls, or pass them to other threads.
 * <p>
 * Start reading at {@code ExtensionThreads} and {@code RateLimit}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.interceptor;

import org.jspecify.annotations.NullMarked;
