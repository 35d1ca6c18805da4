package dev.kvserver.spring.boot.data;

/**
 * A bean that holds in-process state derived from the store's content, such as a cache.
 * The test fixtures call it when they have emptied the store.
 */
@FunctionalInterface
public interface KvLocalState {

	/**
	 * Discards the state, without a request to the store. Any thread can call this, and
	 * it must not block.
	 */
	void discardLocalState();

}
