/**
 * Internal: rate limits that instances share, for Bucket4j.
 * <p>
 * {@code KvProxyManager} runs Bucket4j's commands through {@code KeyUpdates}. With one
 * key per bucket, limiting the number of buckets would require a count that all instances
 * agree on. So buckets are hashed into a fixed number of keys ({@code Slot}), and a
 * single compare-and-set protects both the tokens and the limit on the number of buckets.
 * A {@code Budget} limits their total size.
 */
@NullMarked
package dev.kvserver.spring.boot.internal.ratelimit;

import org.jspecify.annotations.NullMarked;
