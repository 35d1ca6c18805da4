package dev.kvserver.etcd.internal.flags;

import java.math.BigInteger;
import java.util.Locale;

/**
 * Parses integers as Go's flags do: decimal, or with a prefix {@code 0x}, {@code 0b},
 * {@code 0o} or {@code 0}, and with single underscores between digits.
 */
public final class GoNumber {

	private GoNumber() {
	}

	/**
	 * Parses an integer of any size.
	 * @param text the text
	 * @param signed whether a sign is allowed
	 * @return the number
	 * @throws NumberFormatException if the text is invalid
	 */
	public static BigInteger value(String text, boolean signed) {
		boolean negative = signed && text.startsWith("-");
		boolean sign = negative || (signed && text.startsWith("+"));
		BigInteger magnitude = magnitude(sign ? text.substring(1) : text);
		return negative ? magnitude.negate() : magnitude;
	}

	private static BigInteger magnitude(String text) {
		String lower = text.toLowerCase(Locale.ROOT);
		int radix = 10;
		int start = 0;
		if (lower.length() > 1 && lower.charAt(0) == '0') {
			start = 2;
			switch (lower.charAt(1)) {
				case 'x' -> radix = 16;
				case 'b' -> radix = 2;
				case 'o' -> radix = 8;
				default -> {
					radix = 8;
					start = 1;
				}
			}
		}
		String digits = lower.substring(start);
		boolean grouped = digits.endsWith("_") || digits.contains("__") || (start == 0 && digits.startsWith("_"));
		if (grouped || digits.startsWith("-") || digits.startsWith("+")) {
			throw new NumberFormatException("misplaced sign or underscore");
		}
		return new BigInteger(digits.replace("_", ""), radix);
	}

}
