package dev.kvserver.server.internal.transport.http2;

import java.nio.charset.StandardCharsets;

import io.netty.handler.codec.http2.Http2Error;

/**
 * Decodes the Huffman-coded strings of HPACK (RFC 7541, section 5.2).
 * <p>
 * The code is canonical: symbols of the same length have consecutive codes in symbol
 * order, and longer codes are greater than shorter ones. So the lengths define the whole
 * code. The length of the next code is found by comparing the next 30 bits with the first
 * code of each greater length:
 *
 * <pre>
 *   00011 011111...    'a' is 00011; below 01010..., where the codes of 6 bits begin
 * </pre>
 */
final class Huffman {

	private static final int MIN_LENGTH = 5;

	private static final int MAX_LENGTH = 30;

	private static final int END = 256;

	/**
	 * The code lengths of the symbols 0 to 255 and of the end-of-string symbol (RFC 7541,
	 * appendix B).
	 */
	private static final byte[] LENGTHS = { 13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28,
			28, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6,
			5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7,
			7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5,
			6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24,
			24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24,
			21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26, 20, 19, 22, 23, 22,
			25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27, 20, 24,
			20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27,
			27, 27, 26, 30 };

	/** All symbols, ordered by their codes. */
	private static final short[] SYMBOLS = new short[LENGTHS.length];

	/** For each length, the first code that is longer, left-aligned to 30 bits. */
	private static final int[] LIMITS = new int[MAX_LENGTH + 1];

	/** The difference between a code and its index in {@link #SYMBOLS}, by length. */
	private static final int[] OFFSETS = new int[MAX_LENGTH + 1];

	static {
		int count = 0;
		int code = 0;
		for (int length = MIN_LENGTH; length <= MAX_LENGTH; length++) {
			code <<= 1;
			OFFSETS[length] = count - code;
			for (short symbol = 0; symbol < LENGTHS.length; symbol++) {
				if (LENGTHS[symbol] == length) {
					SYMBOLS[count++] = symbol;
					code++;
				}
			}
			LIMITS[length] = code << (MAX_LENGTH - length);
		}
	}

	private Huffman() {
	}

	/**
	 * Decodes a string.
	 * @param in the buffer
	 * @param from the index of the first byte
	 * @param to the end index, exclusive
	 * @return the string, with one character for each decoded byte
	 * @throws ConnectionError if the input is malformed
	 */
	static String decode(byte[] in, int from, int to) {
		byte[] out = new byte[(to - from) * 8 / MIN_LENGTH];
		int count = 0;
		int at = from;
		long bits = 0;
		int have = 0;
		while (true) {
			for (; have <= Long.SIZE - Byte.SIZE && at < to; have += Byte.SIZE) {
				bits = (bits << Byte.SIZE) | (in[at++] & 0xff);
			}
			int window = window(bits, have);
			int length = MIN_LENGTH;
			while (window >= LIMITS[length] && length < MAX_LENGTH) {
				length++;
			}
			if (length > have) {
				requirePadding(window, have);
				return new String(out, 0, count, StandardCharsets.ISO_8859_1);
			}
			int symbol = SYMBOLS[OFFSETS[length] + (window >>> (MAX_LENGTH - length))];
			if (symbol == END) {
				throw malformed();
			}
			out[count++] = (byte) symbol;
			have -= length;
		}
	}

	/** Returns the next 30 bits. If fewer are left, they are padded with 1 bits. */
	private static int window(long bits, int have) {
		int missing = MAX_LENGTH - have;
		long window = (missing <= 0) ? bits >>> -missing : (bits << missing) | ((1L << missing) - 1);
		return (int) window & ((1 << MAX_LENGTH) - 1);
	}

	private static void requirePadding(int window, int have) {
		if (have >= Byte.SIZE || window != (1 << MAX_LENGTH) - 1) {
			throw malformed();
		}
	}

	private static ConnectionError malformed() {
		return new ConnectionError(Http2Error.COMPRESSION_ERROR, "malformed Huffman code");
	}

}
