/**
 * Internal: rate limits that instances share, for Bucket4j.
 * <p>
 * {@code KvProxyManager} runs Bucket4j's commands through {@code KeyUpdates}. A key for
 * each bucket would need a count that all instances agree on. So buckets are hashed into
 * a fixed number of keys ({@code Slot}), and one comparison protects both the tokens and
 * the bound on their number. Their size is within a {@code Budget}.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.ratelimit;

import org.jspecify.annotations.NullMarked;
