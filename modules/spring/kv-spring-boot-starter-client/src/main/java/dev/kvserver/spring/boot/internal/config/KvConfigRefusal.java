package dev.kvserver.spring.boot.internal.config;

import org.jspecify.annotations.Nullable;

/**
 * Configuration in the store that the application does not use. The value is omitted,
 * since it may be a secret. Names are shortened to 200 characters, and control characters
 * in them are replaced by question marks.
 *
 * @param key the key
 * @param revision the revision of the key's last change, 0 if the key was deleted
 * @param property the rejected property, {@code null} if the key's whole change was
 * rejected
 * @param reason why it was rejected
 */
public record KvConfigRefusal(String key, long revision, @Nullable String property, String reason) {

	private static final int MAX_CHARACTERS = 200;

	/** Shortens the names, and replaces their control characters. */
	public KvConfigRefusal {
		key = printable(key);
		property = (property != null) ? printable(property) : null;
	}

	/** Returns a name as it may appear in a message. */
	public static String printable(String name) {
		return name.substring(0, Math.min(name.length(), MAX_CHARACTERS)).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
	}

}
