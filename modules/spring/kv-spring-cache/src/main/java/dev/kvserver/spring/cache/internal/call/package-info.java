/**
 * Internal: the call of an annotated method, and whether its thread may wait for the
 * store. Start reading at {@code CacheCall}.
 */
@NullMarked
package dev.kvserver.spring.cache.internal.call;

import org.jspecify.annotations.NullMarked;
