package dev.kvserver.spring.config.internal;

import java.util.Map;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;

import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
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

	/** Returns the property as the application will see it. */
	ImportedProperty decrypted(BindHandler decryption) {
		Binder binder = new Binder(new MapConfigurationPropertySource(Map.of("value", text())));
		try {
			String plain = binder.bind("value", Bindable.of(String.class), decryption).orElseGet(this::text);
			return plain.equals(text()) ? this
					: new ImportedProperty(this.name, OriginTrackedValue.of(plain, this.value.getOrigin()), this.entry);
		}
		catch (BindException ex) {
			// The refresh may find a newer key in a file. Otherwise it fails, which
			// undoes the change.
			return this;
		}
	}

	/** Names the property and its key for a message. */
	String describe() {
		return Text.quote(this.name) + " in the key " + Text.quote(this.entry.key());
	}

}
