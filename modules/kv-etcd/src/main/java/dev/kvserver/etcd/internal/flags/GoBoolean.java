package dev.kvserver.etcd.internal.flags;

import org.jspecify.annotations.Nullable;

/** Parses booleans as Go does. */
final class GoBoolean {

	private GoBoolean() {
	}

	/**
	 * Parses a boolean.
	 * @param text the text
	 * @return the value, or {@code null} if the text is invalid
	 */
	static @Nullable Boolean parse(String text) {
		return switch (text) {
			case "1", "t", "T", "true", "TRUE", "True" -> Boolean.TRUE;
			case "0", "f", "F", "false", "FALSE", "False" -> Boolean.FALSE;
			default -> null;
		};
	}

}
