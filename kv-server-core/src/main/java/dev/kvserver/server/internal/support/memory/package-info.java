/**
 * Limits for the memory that clients cause the server to use.
 * <p>
 * Start reading at {@code MemoryBudget} and {@code ClientMemoryLimiter}.
 * <p>
 * Waiting does not release what clients can keep for any time: connections, streams,
 * requests of open calls, watchers. Each connection and stream counts that in its
 * {@code MemoryAccount}, in fields of its event loop. If the sum exceeds the limit,
 * {@code ClientMemoryLimiter} evicts some ({@code EvictionCandidate}).
 * {@code AuthInterceptor} and {@code PeerService} mark callers with a login; the others
 * have a smaller share. Code that keeps something for a client has to count it in the
 * account of the call ({@code CallMemoryTracker}). Large HTTP bodies count there, too,
 * but first wait for a part of that limit ({@code BodyAdmission}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.memory;

import org.jspecify.annotations.NullMarked;
