package dev.kvserver.spring.boot.internal.config;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;

/**
 * Configuration in the store that the application does not use. The value is omitted,
 * since it may be a secret. Names are shortened, and their control characters are
 * escaped.
 *
 * @param key the key
 * @param revision the revision of the key's last change, 0 if the key was deleted
 * @param property the rejected property, {@code null} if the key's whole change was
 * rejected
 * @param reason why it was rejected
 */
public record KvConfigRefusal(String key, long revision, @Nullable String property, String reason) {

	/** Shortens the names, and escapes their control characters. */
	public KvConfigRefusal {
		key = Text.escape(key);
		property = (property != null) ? Text.escape(property) : null;
	}

}
