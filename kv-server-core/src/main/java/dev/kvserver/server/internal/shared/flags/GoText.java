package dev.kvserver.server.internal.shared.flags;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Formats values as Go does.
 */
public final class GoText {

	private GoText() {
	}

	/**
	 * Quotes a text.
	 * @param text the text
	 * @return the text in double quotes, with quotes, backslashes and control characters
	 * escaped
	 */
	public static String quote(String text) {
		StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
		for (int i = 0; i < text.length(); i++) {
			char c = text.charAt(i);
			switch (c) {
				case '"', '\\' -> quoted.append('\\').append(c);
				case '\n' -> quoted.append("\\n");
				case '\r' -> quoted.append("\\r");
				case '\t' -> quoted.append("\\t");
				default -> {
					if (c < ' ' || c == 0x7f) {
						quoted.append(String.format("\\x%02x", (int) c));
					}
					else {
						quoted.append(c);
					}
				}
			}
		}
		return quoted.append('"').toString();
	}

	/** Quotes a list of texts like Go's {@code %q}. */
	public static String quote(List<String> texts) {
		return texts.stream().map(GoText::quote).collect(Collectors.joining(" ", "[", "]"));
	}

	/**
	 * Formats a duration, for example {@code 1h0m0s}, {@code 1.5s} or {@code 100ms}.
	 * @param duration the duration, 0 or at least a microsecond
	 * @return the text
	 */
	public static String duration(Duration duration) {
		if (duration.isZero()) {
			return "0s";
		}
		if (duration.isNegative()) {
			return "-" + duration(duration.negated());
		}
		if (duration.toSeconds() == 0) {
			boolean micros = duration.toMillis() == 0;
			return BigDecimal.valueOf(duration.toNanos(), micros ? 3 : 6).stripTrailingZeros().toPlainString()
					+ (micros ? "\u00b5s" : "ms");
		}
		String seconds = BigDecimal.valueOf(duration.toSecondsPart())
			.add(BigDecimal.valueOf(duration.toNanosPart(), 9))
			.stripTrailingZeros()
			.toPlainString() + "s";
		String minutes = (duration.toMinutes() > 0) ? duration.toMinutesPart() + "m" : "";
		return ((duration.toHours() > 0) ? duration.toHours() + "h" : "") + minutes + seconds;
	}

}
