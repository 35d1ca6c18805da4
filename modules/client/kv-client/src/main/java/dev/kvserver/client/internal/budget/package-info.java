/**
 * Internal: the size limits for sessions, shared cache values and rate limits.
 * <p>
 * Start with {@code Budget}, which admits writes. {@code Budgets} has the limits,
 * {@code SpaceGauge} measures a prefix, {@code Usage} compares that with the limit, and a
 * feature's {@code Evictor} deletes the least valuable entries. Instances do not
 * coordinate: each of them reads the same sizes from the store, and comes to the same
 * decisions.
 */
@NullMarked
package dev.kvserver.client.internal.budget;

import org.jspecify.annotations.NullMarked;
