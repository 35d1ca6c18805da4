package dev.kvserver.server.internal.shared.flags;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations as Go does: a sequence of numbers with units, such as 1h30m. */
public final class GoDuration {

	private static final Pattern PART = Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|us|\u00b5s|\u03bcs|ms|s|m|h)");

	private static final Map<String, Long> NANOS = Map.of("ns", 1L, "us", 1_000L, "\u00b5s", 1_000L, "\u03bcs", 1_000L,
			"ms", 1_000_000L, "s", 1_000_000_000L, "m", 60_000_000_000L, "h", 3_600_000_000_000L);

	private GoDuration() {
	}

	/**
	 * Parses a duration.
	 * @param text the text
	 * @return the duration, truncated to nanoseconds
	 * @throws IllegalArgumentException if the text is invalid, or the duration is longer
	 * than 292 years, as in Go
	 */
	public static Duration parse(String text) {
		boolean negative = text.startsWith("-");
		String rest = (negative || text.startsWith("+")) ? text.substring(1) : text;
		BigDecimal nanos = rest.equals("0") ? BigDecimal.ZERO : nanos(rest);
		try {
			long whole = nanos.setScale(0, RoundingMode.DOWN).longValueExact();
			return Duration.ofNanos(negative ? -whole : whole);
		}
		catch (ArithmeticException ex) {
			throw new IllegalArgumentException("Should be at most 292 years", ex);
		}
	}

	private static BigDecimal nanos(String text) {
		BigDecimal sum = BigDecimal.ZERO;
		Matcher part = PART.matcher(text);
		int end = 0;
		while (end < text.length() && part.find(end) && part.start() == end) {
			sum = sum
				.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(NANOS.getOrDefault(part.group(2), 0L))));
			end = part.end();
		}
		if (text.isEmpty() || end < text.length()) {
			throw new IllegalArgumentException("Should be a duration with a unit, as in 10s");
		}
		return sum;
	}

}
