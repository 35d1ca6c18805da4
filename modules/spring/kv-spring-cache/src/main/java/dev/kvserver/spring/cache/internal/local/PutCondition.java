package dev.kvserver.spring.cache.internal.local;

import java.util.function.Predicate;

/**
 * Requires that nobody else has changed an entry since its value was read or written in
 * the database. Two writers can reach the cache in another order than the database.
 *
 * @param start a point before the database was used
 * @param own tells the authors whose changes the value already reflects
 * @param followsCommit whether the value stems from a transaction. Others may have read
 * the old row just before its commit, so the put also counts as an eviction
 */
public record PutCondition(FeedPosition start, Predicate<Author> own, boolean followsCommit) {

}
