package dev.kvserver.api.internal;

import java.util.HexFormat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

/** Quotes users' text for logs and exceptions. */
public final class Text {

	private static final int MAX_SHOWN_BYTES = 256;

	private static final int HASH_BYTES = 8;

	private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

	private Text() {
	}

	/** Quotes text as {@link #quote(ByteString, String)} does, with apostrophes. */
	public static String quote(String text) {
		return quote(ByteString.copyFromUtf8(text));
	}

	/** Quotes bytes as {@link #quote(ByteString, String)} does, with apostrophes. */
	public static String quote(ByteString bytes) {
		return quote(bytes, "'");
	}

	/**
	 * Quotes untrusted bytes, so that they can neither forge a line nor end the
	 * quotation. Invisible characters, the backslash, the mark and bytes that are not
	 * UTF-8 are written like {@code \x0a}. Of more than 256 bytes, the result shows the
	 * first 256, the total size, and the start of the SHA-256 hash.
	 * @param mark the quotation mark, or empty for none
	 */
	public static String quote(ByteString bytes, String mark) {
		ByteString shown = bytes.substring(0, Math.min(bytes.size(), MAX_SHOWN_BYTES));
		StringBuilder quoted = new StringBuilder(mark);
		int at = 0;
		while (at < shown.size()) {
			// The leading ones of a character's first byte give its length.
			int length = Math.max(1, Integer.numberOfLeadingZeros(~shown.byteAt(at) << 24));
			ByteString character = shown.substring(at, Math.min(at + length, shown.size()));
			String text = character.toStringUtf8();
			boolean plain = character.isValidUtf8() && isVisible(text.codePointAt(0)) && !text.equals("\\")
					&& !text.equals(mark);
			quoted.append(plain ? text : ESCAPES.formatHex(new byte[] { shown.byteAt(at) }));
			at += plain ? character.size() : 1;
		}
		quoted.append(mark);
		return (bytes.size() <= MAX_SHOWN_BYTES) ? quoted.toString()
				: quoted + "(bytes=" + bytes.size() + ",sha256=" + hash(bytes) + ")";
	}

	/** Quotes text as {@link #quote(ByteString, String)} does, without a mark. */
	public static String escape(String text) {
		return quote(ByteString.copyFromUtf8(text), "");
	}

	private static boolean isVisible(int character) {
		int type = Character.getType(character);
		return type != Character.CONTROL && type != Character.FORMAT && type != Character.LINE_SEPARATOR
				&& type != Character.PARAGRAPH_SEPARATOR;
	}

	private static String hash(ByteString bytes) {
		byte[] hash = Hashing.sha256().hashBytes(bytes.asReadOnlyByteBuffer()).asBytes();
		return HexFormat.of().formatHex(hash, 0, HASH_BYTES);
	}

}
