package dev.kvserver.spring.boot.test;

import org.jspecify.annotations.Nullable;

/**
 * A change of a key.
 */
public interface KvChange {

	/** The key. */
	String key();

	/** Its new value, or {@code null} if it was deleted. */
	@Nullable String value();

	/**
	 * Creates a change that sets a key.
	 * @param key the key
	 * @param value its new value
	 * @return the change
	 */
	static KvChange put(String key, String value) {
		return new DefaultKvChange(key, value);
	}

	/**
	 * Creates a change that deletes a key, either directly or because its lease has
	 * ended.
	 * @param key the key
	 * @return the change
	 */
	static KvChange delete(String key) {
		return new DefaultKvChange(key, null);
	}

}
