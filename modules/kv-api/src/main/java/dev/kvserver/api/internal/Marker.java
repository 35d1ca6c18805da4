package dev.kvserver.api.internal;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * The key by which one counter or one queue records what it is. A client writes it in the
 * transaction that creates the data, and a restore reads it. It lies among the keys of
 * its object, so it shares their namespace and their permissions.
 */
public enum Marker {

	/** The last key in the range of a counter's cells. It adds nothing to their sum. */
	COUNTER("/cell-63.counter", "0", "(/cell-([0-5]\\d|6[0-3]))?\\z"),

	/** The key with the format level of a queue. */
	QUEUE("/format", "format-level=[1-9]\\d{0,8}", "/(queued|delayed|claims|failed|reasons)(?=/)");

	/** Limits the work for a forged key that repeats the parts of a layout. */
	private static final int CANDIDATES_MAX = 16;

	private final ByteString suffix;

	private final Pattern value;

	/** What follows the path of an object in the keys of its data. */
	private final Pattern data;

	Marker(String suffix, String value, String data) {
		this.suffix = ByteString.copyFromUtf8(suffix);
		this.value = Pattern.compile(value);
		this.data = Pattern.compile(data);
	}

	/** Whether a marker can have this key. */
	public static boolean isPossibleAt(ByteString key) {
		return key.endsWith(COUNTER.suffix) || key.endsWith(QUEUE.suffix);
	}

	/** Returns the key of the marker for a path such as {@code queues/mail}. */
	public ByteString key(ByteString path) {
		return path.concat(this.suffix);
	}

	/** Whether an entry is such a marker, by both its key and its value. */
	public boolean matches(KeyValue entry) {
		return entry.getKey().endsWith(this.suffix) && this.value.matcher(entry.getValue().toStringUtf8()).matches();
	}

	/** Returns where the marker would be if a key had data of such an object. */
	public Stream<ByteString> candidatesFor(ByteString key) {
		return this.data.matcher(key.toString(StandardCharsets.ISO_8859_1))
			.results()
			.limit(CANDIDATES_MAX)
			.map((rest) -> key(key.substring(0, rest.start())));
	}

}
