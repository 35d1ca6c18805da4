package dev.kvserver.api.internal;

import org.jspecify.annotations.Nullable;

/** Checks the values of options and other arguments. */
public final class Checks {

	private Checks() {
	}

	/**
	 * Throws an exception that names the option and its value if the value is invalid.
	 */
	public static void require(boolean valid, String option, @Nullable Object value, String expected) {
		if (!valid) {
			throw new InvalidOptionException(option, option + ": " + value, expected, null);
		}
	}

	public static void notNegative(long value, String option) {
		require(value >= 0, option, value, "0 or more");
	}

}
