/**
 * Internal: atomic updates of one key, for values, counters and rate limits.
 * <p>
 * Start reading at {@code KeyUpdates}. {@code Turns} orders the threads of a client, and
 * {@code Batches} combines the updates that need no thread. {@code KeyWriter} compares,
 * sets and remembers the value, and {@code Reservation} gives turns to instances. Both
 * are written as a sequence of {@code Step}, which runs with or without blocking.
 */
@NullMarked
package dev.kvserver.client.internal.update;

import org.jspecify.annotations.NullMarked;
