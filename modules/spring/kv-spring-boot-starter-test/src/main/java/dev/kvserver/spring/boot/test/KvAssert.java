package dev.kvserver.spring.boot.test;

import java.util.Map;

import org.assertj.core.api.AbstractAssert;
import org.assertj.core.api.Assertions;

/**
 * Assertions for the content of the store and its changes. Not thread-safe.
 */
public final class KvAssert extends AbstractAssert<KvAssert, TestKv> {

	KvAssert(TestKv kv) {
		super(kv, KvAssert.class);
	}

	/**
	 * Reads a key.
	 * @param key the key
	 * @return assertions for its current state
	 */
	public KvKeyAssert key(String key) {
		return new KvKeyAssert(this, key, this.actual.find(key));
	}

	/**
	 * Reads the changes since the start of the test method.
	 * @param prefix the prefix of the keys, empty for all keys
	 * @return assertions for the changes, beginning with the first one
	 */
	public KvWatchAssert watch(String prefix) {
		return new KvWatchAssert(this.actual, prefix);
	}

	/**
	 * Verifies that there are no keys.
	 * @return this
	 */
	public KvAssert isEmpty() {
		Assertions.assertThat(this.actual.dump()).as("keys").isEmpty();
		return this;
	}

	/**
	 * Verifies that the store contains exactly these keys and values.
	 * @param expected the keys and their values
	 * @return this
	 */
	public KvAssert contains(Map<String, String> expected) {
		Assertions.assertThat(this.actual.dump()).as("keys").isEqualTo(expected);
		return this;
	}

	/**
	 * Verifies the revision of the store.
	 * @param expected the revision
	 * @return this
	 */
	public KvAssert hasRevision(long expected) {
		Assertions.assertThat(this.actual.revision()).as("revision").isEqualTo(expected);
		return this;
	}

}
