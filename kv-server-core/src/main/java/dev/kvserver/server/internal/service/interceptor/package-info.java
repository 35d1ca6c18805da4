/**
 * Interceptors that delay, limit and log calls, pass them to other threads, or end the
 * streams of callers who are no longer allowed.
 * <p>
 * Start reading at {@code ExtensionThreads}, {@code RateLimit} and
 * {@code StreamRechecks}.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.service.interceptor;

import org.jspecify.annotations.NullMarked;
