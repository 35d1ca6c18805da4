/**
 * Internal: keeps uncommitted and outdated values out of the caches. Start reading at
 * {@code CacheTransactions} and {@code TransactionCache}.
 */
@NullMarked
package dev.kvserver.spring.cache.internal.transaction;

import org.jspecify.annotations.NullMarked;
