/**
 * Internal: how keys become texts that all instances agree on, and in which form values
 * are kept. Start reading at {@code CacheKeys} and {@code CacheFormat}.
 */
@NullMarked
package dev.kvserver.spring.cache.internal.entry;

import org.jspecify.annotations.NullMarked;
