package dev.kvserver.conformance.history;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;

/**
 * A small key space, so that requests often use the same keys. Some keys are prefixes of
 * others, some have the smallest or largest bytes, and there are enough for a stream with
 * several chunks.
 */
final class Keys {

	/** The end of a range without an end. */
	static final ByteString FROM_KEY = bytes(0);

	private static final List<ByteString> ALL = all();

	private Keys() {
	}

	static ByteString key(Dice dice) {
		return dice.pick(ALL);
	}

	/** Returns a key, rarely an empty one, which is always rejected. */
	static ByteString keyOrEmpty(Dice dice) {
		return (dice.below(60) == 0) ? ByteString.EMPTY : key(dice);
	}

	/**
	 * Returns an end of any type for a range that starts at a key, also empty and smaller
	 * ones.
	 */
	static ByteString end(Dice dice, ByteString key) {
		int kind = dice.below(100);
		if (kind < 35) {
			return ByteString.EMPTY;
		}
		if (kind < 50) {
			return FROM_KEY;
		}
		if (kind < 75) {
			return prefixEnd(key);
		}
		return (kind < 80) ? key : key(dice);
	}

	static ByteString end(Dice dice, ByteString key, int percentOfRanges) {
		return dice.chance(percentOfRanges) ? end(dice, key) : ByteString.EMPTY;
	}

	/** Returns the first key after all keys with a prefix. */
	static ByteString prefixEnd(ByteString prefix) {
		for (int i = prefix.size() - 1; i >= 0; i--) {
			int last = prefix.byteAt(i) & 0xff;
			if (last < 0xff) {
				return prefix.substring(0, i).concat(bytes(last + 1));
			}
		}
		return FROM_KEY;
	}

	private static List<ByteString> all() {
		List<ByteString> keys = new ArrayList<>(List.of(bytes(0), bytes('a', 0), bytes(0xff), bytes(0xff, 0xff)));
		for (String first : List.of("a", "b", "k")) {
			keys.add(ByteString.copyFromUtf8(first));
			for (String second : List.of("/", "/a", "/aa", "/b", "0", "b")) {
				keys.add(ByteString.copyFromUtf8(first + second));
			}
		}
		return List.copyOf(keys);
	}

	private static ByteString bytes(int... bytes) {
		byte[] array = new byte[bytes.length];
		for (int i = 0; i < bytes.length; i++) {
			array[i] = (byte) bytes[i];
		}
		return ByteString.copyFrom(array);
	}

}
