package dev.kvserver.server.extension;

import com.google.protobuf.ByteString;

/**
 * One key or a range of keys, in the form of etcd's requests. Immutable.
 *
 * @param key the key, or the inclusive start of the range
 * @param rangeEnd empty for one key; one zero byte for a range without an end; otherwise
 * the exclusive end
 * @see <a href="https://etcd.io/docs/v3.6/learning/api/">etcd API, key ranges</a>
 */
public record KvKeyRange(ByteString key, ByteString rangeEnd) {

	private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

	/**
	 * Creates the range of the keys with a prefix.
	 * @param prefix the prefix, empty for all keys
	 * @return the range
	 */
	public static KvKeyRange ofPrefix(ByteString prefix) {
		int length = prefix.size();
		while (length > 0 && prefix.byteAt(length - 1) == (byte) 0xff) {
			length--;
		}
		if (length == 0) {
			return new KvKeyRange(prefix, NO_END);
		}
		byte[] end = prefix.substring(0, length).toByteArray();
		end[length - 1]++;
		return new KvKeyRange(prefix, ByteString.copyFrom(end));
	}

	/**
	 * Whether this range can contain a key with a prefix.
	 * @param prefix the prefix, empty for all keys
	 * @return {@code false} if it has no such key
	 */
	public boolean overlaps(ByteString prefix) {
		return this.key.startsWith(prefix) || (isBefore(this.key, prefix) && endsAfter(prefix));
	}

	/**
	 * Whether all keys of this range have a prefix.
	 * @param prefix the prefix, empty for all keys
	 * @return {@code false} if it can contain another key
	 */
	public boolean isWithin(ByteString prefix) {
		ByteString end = ofPrefix(prefix).rangeEnd;
		return this.key.startsWith(prefix) && (end.equals(NO_END) || !endsAfter(end));
	}

	private boolean endsAfter(ByteString other) {
		return this.rangeEnd.equals(NO_END) || isBefore(other, this.rangeEnd);
	}

	private static boolean isBefore(ByteString left, ByteString right) {
		return ByteString.unsignedLexicographicalComparator().compare(left, right) < 0;
	}

}
