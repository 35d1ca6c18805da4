/**
 * Internal: the entries in this instance, and the feed of changes that keeps them
 * current. Start reading at {@code NearCache} and {@code ChangeFeed}.
 */
@NullMarked
package dev.kvserver.spring.cache.internal.local;

import org.jspecify.annotations.NullMarked;
