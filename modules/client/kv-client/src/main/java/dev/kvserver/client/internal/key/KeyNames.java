package dev.kvserver.client.internal.key;

import dev.kvserver.api.internal.text.Utf8;

/** The names of locks and counters, which become parts of keys. */
public final class KeyNames {

	private KeyNames() {
	}

	/** Returns the name of a lock or a counter, which must not be empty. */
	public static String checkName(String name) {
		if (name.isEmpty()) {
			throw new IllegalArgumentException("name: '' (expected: not empty)");
		}
		Utf8.encode("name", name);
		return name;
	}

	/** Escapes slashes, so that the keys of 'a/b' are not among those of 'a'. */
	public static String escape(String name) {
		return name.replace("%", "%25").replace("/", "%2F");
	}

}
