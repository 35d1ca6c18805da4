/**
 * Internal: writes that depend on a key's current value, and can therefore conflict.
 * <p>
 * Within a client, they wait in {@code KeyQueues}. Between instances, a
 * {@code Reservation} gives turns. {@code Conflicts} limits the attempts.
 * {@code KeyUpdates} builds the update of one key on these, as a sequence of
 * {@code Step}s, which can run with or without blocking.
 */
@NullMarked
package dev.kvserver.client.internal.update;

import org.jspecify.annotations.NullMarked;
