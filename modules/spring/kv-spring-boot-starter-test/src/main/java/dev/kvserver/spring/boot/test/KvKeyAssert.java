package dev.kvserver.spring.boot.test;

import dev.kvserver.proto.mvccpb.KeyValue;
import org.assertj.core.api.AbstractAssert;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;

/**
 * Assertions for a key, as it was when it was read. Not thread-safe.
 */
public final class KvKeyAssert extends AbstractAssert<KvKeyAssert, @Nullable KeyValue> {

	private final KvAssert kv;

	private final String key;

	KvKeyAssert(KvAssert kv, String key, @Nullable KeyValue actual) {
		super(actual, KvKeyAssert.class);
		this.kv = kv;
		this.key = key;
	}

	/**
	 * Verifies that the key exists.
	 * @return this
	 */
	public KvKeyAssert exists() {
		existing();
		return this;
	}

	/**
	 * Verifies that the key does not exist.
	 * @return this
	 */
	public KvKeyAssert doesNotExist() {
		if (this.actual != null) {
			throw failure("Expected no key <%s>, but its value is <%s>", this.key,
					this.actual.getValue().toStringUtf8());
		}
		return this;
	}

	/**
	 * Verifies the value.
	 * @param expected the value
	 * @return this
	 */
	public KvKeyAssert hasValue(String expected) {
		return verify("value", existing().getValue().toStringUtf8(), expected);
	}

	/**
	 * Verifies the revision of the last change.
	 * @param expected the revision
	 * @return this
	 */
	public KvKeyAssert hasModRevision(long expected) {
		return verify("mod revision", existing().getModRevision(), expected);
	}

	/**
	 * Verifies the revision at which the key was created.
	 * @param expected the revision
	 * @return this
	 */
	public KvKeyAssert hasCreateRevision(long expected) {
		return verify("create revision", existing().getCreateRevision(), expected);
	}

	/**
	 * Verifies how often the key was set since it was created.
	 * @param expected the number, at least 1
	 * @return this
	 */
	public KvKeyAssert hasVersion(long expected) {
		return verify("version", existing().getVersion(), expected);
	}

	/**
	 * Verifies that the key has a lease.
	 * @return this
	 */
	public KvKeyAssert hasLease() {
		if (existing().getLease() == 0) {
			throw failure("Expected key <%s> to have a lease", this.key);
		}
		return this;
	}

	/**
	 * Verifies the lease of the key.
	 * @param expected the lease, 0 for none
	 * @return this
	 */
	public KvKeyAssert hasLease(long expected) {
		return verify("lease", existing().getLease(), expected);
	}

	/**
	 * Returns to the assertions for the store.
	 * @return the assertions that created this one
	 */
	public KvAssert and() {
		return this.kv;
	}

	private KvKeyAssert verify(String what, Object found, Object expected) {
		Assertions.assertThat(found).as("%s of key <%s>", what, this.key).isEqualTo(expected);
		return this;
	}

	private KeyValue existing() {
		if (this.actual == null) {
			throw failure("Expected a key <%s>, but there is none", this.key);
		}
		return this.actual;
	}

}
