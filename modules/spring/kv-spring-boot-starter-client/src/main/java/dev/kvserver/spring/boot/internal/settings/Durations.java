package dev.kvserver.spring.boot.internal.settings;

import java.time.Duration;
import java.util.regex.Pattern;

import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.Assert;

/** Reads the durations in settings. */
public final class Durations {

	/** In KV Server 0.3, a plain number meant seconds for all other properties. */
	private static final Pattern WERE_MILLIS = ValueRules.names("client.retry.backoff", "cluster.heartbeat-interval",
			"cluster.corrupt-check-interval", "config.settle-time", "server.store.fsync-interval", "server.warnings.*");

	private Durations() {
	}

	/**
	 * Parses a duration such as {@code 1h30m}, or any other that Spring can parse.
	 * @throws IllegalArgumentException with the spelling to use
	 */
	public static Duration parse(String text) {
		try {
			// Spring takes a sign alone for zero.
			Assert.isTrue(text.chars().anyMatch(Character::isDigit), "It has no number");
			return DurationFormatterUtils.detectAndParse(text, DurationFormat.Unit.SECONDS);
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalArgumentException(
					"Use whole numbers with the units ms, s, m, h or d, such as 500ms or 1h30m", ex);
		}
	}

	/**
	 * Whether a text is a plain number other than 0. Spring takes it for milliseconds,
	 * and many other programs for seconds.
	 */
	public static boolean lacksUnit(String text) {
		return text.matches("[+-]?0*[1-9]\\d*");
	}

	/** Returns the remedy for a property whose value {@link #lacksUnit}. */
	static String askForUnit(String property, String number) {
		String meaning = WERE_MILLIS.matcher(property).matches() ? spell(number, "ms")
				: spell(number, "s") + ", and most of Spring's properties read it as " + spell(number, "ms");
		return "Add one of the units ms, s, m, h or d. KV Server 0.3 read this number as " + meaning + ".";
	}

	/** Adds the unit, and for a large number, the duration in larger units. */
	private static String spell(String number, String unit) {
		String text = number + unit;
		String composite = number.matches("\\d{1,15}")
				? DurationFormatterUtils.print(parse(text), DurationFormat.Style.COMPOSITE) : text;
		return "'" + text + "'" + (composite.equals(text) ? "" : " (" + composite + ")");
	}

}
