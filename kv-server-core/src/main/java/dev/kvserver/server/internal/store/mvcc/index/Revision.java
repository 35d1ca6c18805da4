package dev.kvserver.server.internal.store.mvcc.index;

import java.nio.ByteBuffer;

/**
 * The position of a change in the history: the revision of its transaction, and its
 * number within the transaction. The storage key has etcd's format, so that hashes are
 * equal: 8 bytes big-endian main, {@code _}, 8 bytes big-endian sub, and {@code t} for a
 * tombstone.
 *
 * @param main the store's revision, from 1
 * @param sub the number of the change within the transaction, from 0
 */
public record Revision(long main, long sub) {

	private static final int KEY_LENGTH = 17;

	private static final byte SEPARATOR = '_';

	private static final byte TOMBSTONE = 't';

	/**
	 * Encodes a storage key.
	 * @param main the main revision
	 * @param sub the sub revision
	 * @param tombstone whether the change is a delete
	 * @return 17 bytes, 18 for a tombstone
	 */
	public static byte[] encode(long main, long sub, boolean tombstone) {
		ByteBuffer bytes = ByteBuffer.allocate(tombstone ? KEY_LENGTH + 1 : KEY_LENGTH);
		bytes.putLong(main).put(SEPARATOR).putLong(sub);
		if (tombstone) {
			bytes.put(TOMBSTONE);
		}
		return bytes.array();
	}

	/**
	 * Decodes a storage key.
	 * @param key a storage key, at least 17 bytes
	 * @return the revision
	 */
	public static Revision decode(byte[] key) {
		ByteBuffer bytes = ByteBuffer.wrap(key);
		return new Revision(bytes.getLong(0), bytes.getLong(9));
	}

	/** Whether a storage key belongs to a delete. */
	public static boolean isTombstone(byte[] key) {
		return key.length == KEY_LENGTH + 1 && key[KEY_LENGTH] == TOMBSTONE;
	}

	/** Extracts the key from the stored change at this revision. */
	public byte[] keyOf(byte[] stored) {
		return KeyValues.decodeKey(this.main, this.sub, ByteBuffer.wrap(stored));
	}

}
