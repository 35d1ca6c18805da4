package dev.kvserver.spring.boot.test;

import dev.kvserver.proto.mvccpb.Event;
import org.jspecify.annotations.Nullable;

/** The record behind {@link KvChange}. */
record DefaultKvChange(String key, @Nullable String value) implements KvChange {

	static KvChange of(Event event) {
		String key = event.getKv().getKey().toStringUtf8();
		return (event.getType() == Event.EventType.DELETE) ? KvChange.delete(key)
				: KvChange.put(key, event.getKv().getValue().toStringUtf8());
	}

	@Override
	public String toString() {
		return (this.value != null) ? "put " + this.key + "=" + this.value : "delete " + this.key;
	}

}
