package dev.kvserver.spring.boot.test;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.internal.namespace.NamespacedKvStore;

/**
 * The namespace, faults, watches and leases of one test method, or of all methods if they
 * share them. Thread-safe.
 *
 * @param namespace the prefix of its keys, empty for all keys
 * @param store the store with the keys of the test, without faults
 * @param faults the faults that the test has ordered
 * @param watches the watches that the test has opened
 * @param leases the leases of the test, if it has a namespace
 * @param startRevision the first revision that assertions on events read
 */
record TestScope(String namespace, KvStore store, FaultScript faults, Set<KvStore.Watch> watches, Set<Long> leases,
		AtomicLong startRevision) {

	/** Creates an empty scope in the store with all keys. */
	TestScope(String namespace, KvStore all) {
		this(namespace, NamespacedKvStore.of(all, namespace), new FaultScript(), ConcurrentHashMap.newKeySet(),
				ConcurrentHashMap.newKeySet(), new AtomicLong());
	}

	boolean isShared() {
		return this.namespace.isEmpty();
	}

	void closeWatches() {
		this.watches.forEach(KvStore.Watch::close);
		this.watches.clear();
	}

}
