package dev.kvserver.api.internal;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * The key that marks a group of keys as a counter. A client writes the marker in the
 * transaction that creates the counter, and the marker is read when a backup is restored.
 * A counter's value is the sum of several keys, called cells. The marker is the last key
 * in the cells' range, so it shares their namespace and permissions. Its value is 0, so
 * it does not affect the sum.
 */
public final class Marker {

	private static final ByteString SUFFIX = ByteString.copyFromUtf8("/cell-63.counter");

	private static final ByteString VALUE = ByteString.copyFromUtf8("0");

	/** The suffix that follows a counter's path in the keys of its cells. */
	private static final Pattern CELL = Pattern.compile("(/cell-([0-5]\\d|6[0-3]))?\\z");

	private Marker() {
	}

	/** Whether a marker can have this key. */
	public static boolean isPossibleAt(ByteString key) {
		return key.endsWith(SUFFIX);
	}

	/** Returns the key of the marker for a path such as {@code counters/orders}. */
	public static ByteString key(ByteString path) {
		return path.concat(SUFFIX);
	}

	/** Whether an entry has both the key and the value of a marker. */
	public static boolean matches(KeyValue entry) {
		return isPossibleAt(entry.getKey()) && entry.getValue().equals(VALUE);
	}

	/**
	 * Returns the possible marker keys, assuming that the given key belongs to a counter.
	 */
	public static Stream<ByteString> candidatesFor(ByteString key) {
		return CELL.matcher(key.toString(StandardCharsets.ISO_8859_1))
			.results()
			.map((rest) -> key(key.substring(0, rest.start())));
	}

}
