package dev.kvserver.client.internal.budget;

import java.time.Instant;

/**
 * When an evictable entry goes.
 *
 * @param rank from 0; all entries of lower ranks are evicted before it
 * @param deadline when it expires, unless it is evicted earlier
 */
public record Eviction(int rank, Instant deadline) {
}
