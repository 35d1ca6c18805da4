package dev.kvserver.v2.internal;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The result of a write, which is also the event for its watchers.
 *
 * @param action the action
 * @param index its revision
 * @param node the node after the change; that before it if it was deleted
 * @param previous the node before the change, {@code null} if there was none
 * @param time when it happened, from which the times to live are counted
 */
record NodeChange(Action action, long index, Node node, @Nullable Node previous, Instant time) {

}
