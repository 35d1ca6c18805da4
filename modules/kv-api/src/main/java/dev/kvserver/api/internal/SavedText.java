package dev.kvserver.api.internal;

/**
 * The traces that an editor leaves in text. Secrets and values are often the content of a
 * file, which somebody else has decoded as UTF-8.
 */
public final class SavedText {

	private static final String BYTE_ORDER_MARK = "\uFEFF";

	private SavedText() {
	}

	/** Returns a text without the byte order mark at its start, if it has one. */
	public static String withoutMark(String text) {
		return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
	}

	/**
	 * Whether the text of a secret was not saved as UTF-8. The decoder has then replaced
	 * some bytes or, for UTF-16, produced zeros.
	 */
	public static boolean isGarbled(String secret) {
		return secret.indexOf('\uFFFD') >= 0 || secret.indexOf(0) >= 0;
	}

}
