package dev.kvserver.server.extension;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;

/**
 * One key or a range of keys, in the form that etcd's requests use. Immutable.
 *
 * @param key the key, or the inclusive start of the range
 * @param rangeEnd empty for one key; one zero byte for a range without an end; otherwise
 * the exclusive end
 * @see <a href="https://etcd.io/docs/v3.6/learning/api/">etcd API, key ranges</a>
 */
public record KvKeyRange(ByteString key, ByteString rangeEnd) {

	/**
	 * Creates the range of all keys that have the given prefix.
	 * @param prefix the prefix, empty for all keys
	 * @return the range
	 */
	public static KvKeyRange ofPrefix(ByteString prefix) {
		return new KvKeyRange(prefix, Keys.prefixEnd(prefix));
	}

	/**
	 * Whether this range can contain a key that has the given prefix.
	 * @param prefix the prefix, empty for all keys
	 * @return {@code false} if it has no such key
	 */
	public boolean overlaps(ByteString prefix) {
		return this.key.startsWith(prefix) || (isBefore(this.key, prefix) && endsAfter(prefix));
	}

	/**
	 * Whether all keys in this range have the given prefix.
	 * @param prefix the prefix, empty for all keys
	 * @return {@code false} if the range can contain a key without the prefix
	 */
	public boolean isWithin(ByteString prefix) {
		ByteString end = ofPrefix(prefix).rangeEnd;
		return this.key.startsWith(prefix) && (end.equals(Keys.OPEN_END) || !endsAfter(end));
	}

	private boolean endsAfter(ByteString other) {
		return this.rangeEnd.equals(Keys.OPEN_END) || isBefore(other, this.rangeEnd);
	}

	private static boolean isBefore(ByteString left, ByteString right) {
		return ByteString.unsignedLexicographicalComparator().compare(left, right) < 0;
	}

}
