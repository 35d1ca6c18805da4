package dev.kvserver.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.primitives.Bytes;

/**
 * An input of several parts. They have a separator and no lengths, so that a mutation of
 * one part leaves the others intact.
 */
public final class Parts {

	private static final String SEPARATOR = "~|~";

	private Parts() {
	}

	public static byte[] join(List<byte[]> parts) {
		return bytes(parts.stream().map(Parts::text).collect(Collectors.joining(SEPARATOR)));
	}

	public static List<byte[]> split(byte[] input) {
		return Splitter.on(SEPARATOR).splitToStream(text(input)).map(Parts::bytes).toList();
	}

	/**
	 * Makes a part of each block, without the padding, which would get most mutations.
	 */
	public static byte[] fromBlocks(byte[] file, int blockBytes) {
		return join(Splitter.fixedLength(blockBytes)
			.splitToStream(text(file))
			.map(CharMatcher.is('\0')::trimTrailingFrom)
			.map(Parts::bytes)
			.toList());
	}

	public static byte[] toBlocks(byte[] input, int blockBytes) {
		return Bytes
			.concat(split(input).stream().map((part) -> Arrays.copyOf(part, blockBytes)).toArray(byte[][]::new));
	}

	/** Returns one character for each byte. */
	public static String text(byte[] bytes) {
		return new String(bytes, StandardCharsets.ISO_8859_1);
	}

	public static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.ISO_8859_1);
	}

}
