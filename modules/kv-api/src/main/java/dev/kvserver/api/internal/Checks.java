package dev.kvserver.api.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/** Checks and copies the values of options and other arguments. */
public final class Checks {

	/** Durations are converted to nanoseconds, which must not overflow. */
	private static final Duration MAX = Duration.ofDays(36_500);

	private Checks() {
	}

	/** Throws an exception that names the option and its value, unless it is valid. */
	public static void require(boolean valid, String option, @Nullable Object value, String expected) {
		if (!valid) {
			throw new IllegalArgumentException(option + ": " + value + " (expected: " + expected + ")");
		}
	}

	/** Copies the URLs of members, in the order of their names. */
	public static Map<String, List<String>> copy(Map<String, List<String>> members) {
		Map<String, List<String>> copy = new TreeMap<>(members);
		copy.replaceAll((name, urls) -> List.copyOf(urls));
		return Collections.unmodifiableMap(copy);
	}

	public static void notNegative(long value, String option) {
		require(value >= 0, option, value, "0 or more");
	}

	public static void notNegative(Duration value, String option) {
		require(!value.isNegative() && value.compareTo(MAX) <= 0, option, value, "0 to 100 years");
	}

	public static void positive(Duration value, String option) {
		require(!value.isNegative() && !value.isZero() && value.compareTo(MAX) <= 0, option, value,
				"above 0, at most 100 years");
	}

}
