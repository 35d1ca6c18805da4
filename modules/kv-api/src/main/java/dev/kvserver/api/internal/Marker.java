package dev.kvserver.api.internal;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * The key by which a counter records what it is. A client writes it in the transaction
 * that creates the counter, and a restore reads it. It is the last key in the range of
 * the counter's cells, so it shares their namespace and their permissions, and it adds
 * nothing to their sum.
 */
public final class Marker {

	private static final ByteString SUFFIX = ByteString.copyFromUtf8("/cell-63.counter");

	private static final ByteString VALUE = ByteString.copyFromUtf8("0");

	/** What follows the path of a counter in the keys of its cells. */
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

	/** Whether an entry is a marker, by both its key and its value. */
	public static boolean matches(KeyValue entry) {
		return isPossibleAt(entry.getKey()) && entry.getValue().equals(VALUE);
	}

	/** Returns where the marker would be if a key belonged to a counter. */
	public static Stream<ByteString> candidatesFor(ByteString key) {
		return CELL.matcher(key.toString(StandardCharsets.ISO_8859_1))
			.results()
			.map((rest) -> key(key.substring(0, rest.start())));
	}

}
