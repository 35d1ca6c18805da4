package dev.kvserver.spring.boot.test;

import dev.kvserver.proto.mvccpb.Event;
import org.jspecify.annotations.Nullable;

/**
 * A change of a key.
 *
 * @param key the key
 * @param value its new value, or {@code null} if it was deleted
 */
public record KvChange(String key, @Nullable String value) {

	/**
	 * Creates a change that sets a key.
	 * @param key the key
	 * @param value its new value
	 * @return the change
	 */
	public static KvChange put(String key, String value) {
		return new KvChange(key, value);
	}

	/**
	 * Creates a change that deletes a key, also because of its lease.
	 * @param key the key
	 * @return the change
	 */
	public static KvChange delete(String key) {
		return new KvChange(key, null);
	}

	static KvChange of(Event event) {
		String key = event.getKv().getKey().toStringUtf8();
		return (event.getType() == Event.EventType.DELETE) ? delete(key)
				: put(key, event.getKv().getValue().toStringUtf8());
	}

	@Override
	public String toString() {
		return (this.value != null) ? "put " + this.key + "=" + this.value : "delete " + this.key;
	}

}
