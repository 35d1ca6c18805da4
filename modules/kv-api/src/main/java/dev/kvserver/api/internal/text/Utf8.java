package dev.kvserver.api.internal.text;

import com.google.protobuf.ByteString;

/** Encodes users' text for the store without changing it. */
public final class Utf8 {

	private Utf8() {
	}

	/**
	 * Encodes text as UTF-8.
	 * @param name what the text is, such as "key"
	 * @throws IllegalArgumentException if it has half of a surrogate pair, which would
	 * become a question mark
	 */
	public static ByteString encode(String name, String text) {
		for (int i = 0; i < text.length(); i++) {
			if (Character.isSurrogate(text.charAt(i)) && !isPaired(text, i)) {
				throw new IllegalArgumentException(
						name + ": half of a surrogate pair at index " + i + " (expected: whole characters)");
			}
		}
		return ByteString.copyFromUtf8(text);
	}

	private static boolean isPaired(String text, int index) {
		return Character.isSupplementaryCodePoint(text.codePointAt(index))
				|| Character.isSupplementaryCodePoint(text.codePointBefore(index + 1));
	}

}
