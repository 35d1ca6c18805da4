/**
 * Internal: the requests to the store, for a miss and for a change. Start reading at
 * {@code CacheLoads} and {@code CacheWriter}.
 */
@NullMarked
package dev.kvserver.spring.cache.internal.store;

import org.jspecify.annotations.NullMarked;
