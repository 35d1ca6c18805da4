package dev.kvserver.comparison;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.UnaryOperator;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import org.jspecify.annotations.Nullable;

/** What the application needs besides Spring's caches and sessions. Thread-safe. */
interface Backend {

	/** The cache whose copies in the application are evicted by other instances. */
	String NEAR = "near";

	@Nullable String get(String key);

	void put(String key, String value);

	/** Changes an existing value atomically. */
	void update(String key, Update update);

	/** The same, but the updates of a key that wait in an instance share a write. */
	default void updateCombined(String key, Update update) {
		throw new UnsupportedOperationException("Combined updates are only compared with Redis");
	}

	/** Increments a counter, and learns the result. */
	void increment(String counter);

	long count(String counter);

	/** Returns a rate limit that all instances share. */
	Bucket bucket(String key, BucketConfiguration configuration);

	/** Waits for a lock that all instances share, and returns what releases it. */
	default Runnable acquire(String name) {
		Lock lock = obtain(name);
		lock.lock();
		return lock::unlock;
	}

	/** Does nothing under a lock. */
	default void locked(String name) {
		acquire(name).run();
	}

	/** Handles an empty web request under a lock. */
	default void lockedRequest(String name) {
		locked(name);
	}

	/** Does nothing under several locks, whose names are sorted. */
	default void lockedAll(List<String> names) {
		names.stream().map(this::acquire).toList().reversed().forEach(Runnable::run);
	}

	default Lock obtain(String name) {
		throw new UnsupportedOperationException("Locks are not compared with this product");
	}

	/** Whether the leader of the store is in this process. */
	boolean isLeader();

	/** Serializable, so that Hazelcast can run it where the value is. */
	interface Update extends UnaryOperator<String>, Serializable {

	}

}
