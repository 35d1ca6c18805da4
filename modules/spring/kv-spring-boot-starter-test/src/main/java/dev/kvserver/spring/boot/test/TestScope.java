package dev.kvserver.spring.boot.test;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.internal.namespace.NamespacedKvStore;

/**
 * The namespace, faults, watches and leases of one test method, or of all methods if they
 * share them. Thread-safe.
 */
final class TestScope {

	private final String namespace;

	private final KvStore store;

	private final FaultScript faults = new FaultScript();

	private final Set<KvStore.Watch> watches = ConcurrentHashMap.newKeySet();

	private final Set<Long> leases = ConcurrentHashMap.newKeySet();

	private volatile long startRevision;

	/**
	 * Creates a scope.
	 * @param namespace the prefix of its keys, empty for all keys
	 * @param store the store with all keys
	 */
	TestScope(String namespace, KvStore store) {
		this.namespace = namespace;
		this.store = NamespacedKvStore.of(store, namespace);
	}

	String namespace() {
		return this.namespace;
	}

	boolean isShared() {
		return this.namespace.isEmpty();
	}

	/** Returns the store with the keys of the test, without faults. */
	KvStore store() {
		return this.store;
	}

	FaultScript faults() {
		return this.faults;
	}

	/** Returns the watches that the test has opened. */
	Set<KvStore.Watch> watches() {
		return this.watches;
	}

	/** Returns the leases of the test, if it has a namespace. */
	Set<Long> leases() {
		return this.leases;
	}

	long startRevision() {
		return this.startRevision;
	}

	void setStartRevision(long revision) {
		this.startRevision = revision;
	}

	void closeWatches() {
		this.watches.forEach(KvStore.Watch::close);
		this.watches.clear();
	}

}
