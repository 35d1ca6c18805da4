package dev.kvserver.spring.config.internal;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;

import org.springframework.boot.origin.OriginTrackedValue;

/**
 * A property in the store, which the {@link ImportPolicy} may still reject.
 *
 * @param name the name of the property
 * @param value its value and origin
 * @param entry the key that contains it
 */
record ImportedProperty(String name, OriginTrackedValue value, KvEntry entry) {

	String text() {
		return this.value.getValue().toString();
	}

	/** Names the property and its key for a message. */
	String describe() {
		return Text.quote(this.name) + " in the key " + Text.quote(this.entry.key());
	}

}
