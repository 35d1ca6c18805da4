package dev.kvserver.server.options;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.kvserver.api.internal.Checks;

/** Checks and copies the server's option values. */
final class OptionValues {

	/** Durations are converted to nanoseconds, which must not overflow. */
	private static final Duration MAX_DURATION = Duration.ofDays(36_500);

	private OptionValues() {
	}

	/** Copies the members' URLs, sorted by member name. */
	static Map<String, List<String>> copy(Map<String, List<String>> members) {
		Map<String, List<String>> copy = new TreeMap<>(members);
		copy.replaceAll((name, urls) -> List.copyOf(urls));
		return Collections.unmodifiableMap(copy);
	}

	static void notNegative(Duration value, String option) {
		Checks.require(!value.isNegative() && value.compareTo(MAX_DURATION) <= 0, option, value, "0 to 100 years");
	}

	static void positive(Duration value, String option) {
		Checks.require(!value.isNegative() && !value.isZero() && value.compareTo(MAX_DURATION) <= 0, option, value,
				"above 0, at most 100 years");
	}

}
