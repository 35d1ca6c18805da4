package dev.kvserver.api.internal;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Reads text as editors save it. */
public final class SavedText {

	private static final String BYTE_ORDER_MARK = "\uFEFF";

	private SavedText() {
	}

	/**
	 * Returns the text of a file in UTF-8, or in the encoding that its byte order mark
	 * names. The mark is not part of the text.
	 * @param name the name of the file, for the message
	 * @throws IllegalArgumentException if the bytes are not text in that encoding; the
	 * message has the name and the line
	 */
	public static String decode(byte[] file, Object name) {
		String text = decode(file, name, StandardCharsets.UTF_8);
		// UTF-16 without a mark is well-formed UTF-8, but text has no zeros.
		if (text.indexOf(0) >= 0) {
			throw malformed(name, text.substring(0, text.indexOf(0)));
		}
		return text;
	}

	/**
	 * Like {@link #decode}, for PEM. Its blocks are ASCII, and the bytes around them can
	 * be anything, so each byte becomes one character unless the file is marked as
	 * UTF-16.
	 */
	public static String decodePem(byte[] file, Object name) {
		return decode(file, name, StandardCharsets.ISO_8859_1);
	}

	private static String decode(byte[] file, Object name, Charset usual) {
		ByteBuffer bytes = ByteBuffer.wrap(file);
		char mark = (file.length >= 2) ? bytes.getChar(0) : ' ';
		Charset charset = (mark == 0xFEFF || mark == 0xFFFE) ? StandardCharsets.UTF_16 : usual;
		try {
			return withoutMark(charset.newDecoder().decode(bytes).toString());
		}
		catch (CharacterCodingException ex) {
			throw malformed(name, new String(file, 0, bytes.position(), charset));
		}
	}

	private static IllegalArgumentException malformed(Object name, String before) {
		long line = 1 + before.chars().filter((each) -> each == '\n').count();
		return new IllegalArgumentException(name + " is not UTF-8 in line " + line + "; save it as UTF-8");
	}

	/**
	 * Returns a text without the byte order mark at its start. This is for the content of
	 * a file that somebody else has decoded.
	 */
	public static String withoutMark(String text) {
		return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
	}

}
