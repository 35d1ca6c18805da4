package dev.kvserver.server.internal.transport.port;

import java.util.Base64;

/**
 * The value of a header with a name that ends in {@code -bin}: Base64, with or without
 * padding.
 */
final class BinaryValue {

	private static final char PADDING = '=';

	private BinaryValue() {
	}

	/**
	 * Decodes a value.
	 * @param value a well-formed value
	 * @return the bytes
	 */
	static byte[] decode(String value) {
		return Base64.getDecoder().decode(value);
	}

	static String encode(byte[] bytes) {
		return Base64.getEncoder().withoutPadding().encodeToString(bytes);
	}

	/**
	 * Finds the first character that Go's decoder rejects.
	 * @param value the value
	 * @return its index, -1 if the value is well-formed
	 */
	static int malformedAt(String value) {
		boolean padded = value.length() % 4 == 0;
		int at = 0;
		while (at < value.length() && isBase64(value.charAt(at))) {
			at++;
		}
		int inQuantum = at % 4;
		if (at == value.length()) {
			return (inQuantum == 1) ? at - 1 : -1;
		}
		if (!padded || value.charAt(at) != PADDING || inQuantum < 2) {
			return at;
		}
		int end = at + 1;
		if (inQuantum == 2) {
			if (end == value.length()) {
				return end;
			}
			if (value.charAt(end) != PADDING) {
				return at;
			}
			end++;
		}
		return (end < value.length()) ? end : -1;
	}

	private static boolean isBase64(char next) {
		return (next >= 'A' && next <= 'Z') || (next >= 'a' && next <= 'z') || (next >= '0' && next <= '9')
				|| next == '+' || next == '/';
	}

}
