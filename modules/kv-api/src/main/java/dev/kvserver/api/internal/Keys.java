package dev.kvserver.api.internal;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.text.Utf8;

/** Builds keys and range ends according to etcd's rules. */
public final class Keys {

	/** The range end that means "no upper bound". */
	public static final ByteString OPEN_END = ByteString.copyFrom(new byte[] { 0 });

	private static final int MAX_BYTE = 0xff;

	private Keys() {
	}

	/** Encodes a key as UTF-8, and refuses half of a surrogate pair. */
	public static ByteString of(String key) {
		return Utf8.encode("key", key);
	}

	/** Returns the start of the range that covers all keys with the given prefix. */
	public static ByteString prefixStart(ByteString prefix) {
		return prefix.isEmpty() ? OPEN_END : prefix;
	}

	/** Returns the exclusive end of the range that covers all keys with the prefix. */
	public static ByteString prefixEnd(ByteString prefix) {
		int last = prefix.size() - 1;
		while (last >= 0 && (prefix.byteAt(last) & MAX_BYTE) == MAX_BYTE) {
			last--;
		}
		if (last < 0) {
			return OPEN_END;
		}
		byte[] end = prefix.substring(0, last + 1).toByteArray();
		end[last]++;
		return ByteString.copyFrom(end);
	}

	/** The next possible key. */
	public static ByteString after(ByteString key) {
		return key.concat(OPEN_END);
	}

}
