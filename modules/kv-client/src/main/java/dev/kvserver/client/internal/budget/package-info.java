/**
 * Internal: the budgets of what visitors can create, which is sessions, the values of
 * shared caches, and rate limits.
 * <p>
 * Start with {@code Budget}, which admits writes. {@code SpaceGauge} measures a prefix
 * and the store, {@code Usage} derives the size of the budget from that, and
 * {@code EvictableLeases} removes what is worth least. Instances do not coordinate: each
 * of them reads the same sizes from the store, and comes to the same decisions.
 */
@NullMarked
package dev.kvserver.client.internal.budget;

import org.jspecify.annotations.NullMarked;
