package dev.kvserver.spring.boot.internal.settings;

import java.time.Duration;

import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.Assert;

/** Reads the durations in settings. */
public final class Durations {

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
	static String askForUnit(String number) {
		return "Add one of the units ms, s, m, h or d, as in " + spell(number, "s") + " or " + spell(number, "ms")
				+ ".";
	}

	/** Adds the unit, and for a large number, the duration in larger units. */
	private static String spell(String number, String unit) {
		String text = number + unit;
		String composite = number.matches("\\d{1,15}")
				? DurationFormatterUtils.print(parse(text), DurationFormat.Style.COMPOSITE) : text;
		return "'" + text + "'" + (composite.equals(text) ? "" : " (" + composite + ")");
	}

}
