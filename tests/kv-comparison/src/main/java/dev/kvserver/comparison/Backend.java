package dev.kvserver.comparison;

import java.io.Serializable;
import java.util.function.UnaryOperator;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import org.jspecify.annotations.Nullable;

/** What the application needs besides Spring's caches and sessions. Thread-safe. */
interface Backend {

	/** The cache that has a copy in the application. */
	String NEAR = "near";

	/** The cache that the product has by default. */
	String PLAIN = "plain";

	@Nullable String get(String key);

	void put(String key, String value);

	/** Changes an existing value atomically. */
	void update(String key, Update update);

	/** Increments a counter, and learns the result. */
	void increment(String counter);

	long count(String counter);

	/** Increments without learning the result, if the product has a way to do that. */
	default void add(String adder) {
		increment(adder);
	}

	default long sum(String adder) {
		return count(adder);
	}

	/** Returns a rate limit that all instances share. */
	Bucket bucket(String key, BucketConfiguration configuration);

	/** Whether the leader of the store is in this process. */
	boolean isLeader();

	/** Serializable, so that Hazelcast can run it where the value is. */
	interface Update extends UnaryOperator<String>, Serializable {

	}

}
