/**
 * Limits for the memory that clients cause the server to use.
 * <p>
 * Start reading at {@code MemoryBudget} and {@code ClientMemoryLimiter}.
 * <p>
 * Clients can hold some memory indefinitely, so waiting does not free it: connections,
 * streams, the requests of open calls, and watchers. Each connection and stream counts
 * this memory in its {@code MemoryAccount}, which is confined to its event loop. If the
 * sum exceeds the limit, {@code ClientMemoryLimiter} evicts some connections or streams
 * ({@code EvictionCandidate}). {@code AuthInterceptor} and {@code PeerService} mark
 * authenticated callers; unauthenticated callers get a smaller share. Code that retains
 * data for a client has to count it in the call's account ({@code CallMemoryTracker}).
 * Large HTTP bodies are counted in an account, too, but first wait until they can reserve
 * a part of the limit ({@code BodyAdmission}).
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.support.memory;

import org.jspecify.annotations.NullMarked;
