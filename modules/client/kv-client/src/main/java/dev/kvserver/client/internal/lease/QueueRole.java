package dev.kvserver.client.internal.lease;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * What a key that begins with the name of a lock means for that lock. For the name
 * {@code tea}:
 *
 * <pre>
 *   tea/&lt;lease&gt;         PLAIN
 *   tea/read/&lt;lease&gt;    READER
 *   tea/write/&lt;lease&gt;   WRITER
 *   tea/green/&lt;lease&gt;   NONE, since it belongs to the lock tea/green
 * </pre>
 *
 * The plain lock {@code tea/read} has the same keys as the readers of {@code tea}, so its
 * values are {@link #marked}. Other clients do not mark theirs, and such a key counts for
 * both locks.
 */
public enum QueueRole {

	PLAIN, READER, WRITER, NONE;

	private static final String MARK = "plain ";

	/**
	 * Returns the role of a key.
	 * @param prefix the lock's prefix and name, followed by a slash
	 * @param entry a key with that prefix, and its value
	 */
	public static QueueRole of(ByteString prefix, KeyValue entry) {
		String rest = entry.getKey().substring(prefix.size()).toStringUtf8();
		QueueRole role = switch (rest.substring(0, rest.lastIndexOf('/') + 1)) {
			case "" -> PLAIN;
			case "read/" -> READER;
			case "write/" -> WRITER;
			default -> NONE;
		};
		// A semaphore's value begins with its permits, which also tell it from a side.
		boolean side = entry.getValue().isEmpty() || entry.getValue().startsWith(ByteString.copyFromUtf8("holder="));
		return (role == PLAIN || side) ? role : NONE;
	}

	/** Returns the value for the key of a plain lock with the given prefix and name. */
	public static String marked(String key, String value) {
		return (key.endsWith("/read") || key.endsWith("/write")) ? MARK + value : value;
	}

}
