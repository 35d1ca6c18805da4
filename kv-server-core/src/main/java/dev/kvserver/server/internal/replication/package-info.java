/**
 * Brings all writes into one durable order, and applies them to the store.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.replication;

import org.jspecify.annotations.NullMarked;
