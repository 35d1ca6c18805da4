package dev.kvserver.server.internal.store.storage;

import org.jspecify.annotations.Nullable;

/**
 * Maps buckets to column families. {@code KEY} has its own column family: new keys are
 * always larger than existing ones, so files do not overlap, and RocksDB moves them
 * between levels instead of merging them. All other buckets are small and share one
 * family, where the first byte of a key identifies the bucket. These bytes are part of
 * the stored format.
 */
final class RocksKeys {

	private RocksKeys() {
	}

	static byte prefix(Bucket bucket) {
		return switch (bucket) {
			case META -> 1;
			case LEASE -> 2;
			case ALARM -> 3;
			case AUTH -> 4;
			case AUTH_USERS -> 5;
			case AUTH_ROLES -> 6;
			case MEMBERS -> 7;
			case KEY -> throw new IllegalArgumentException("bucket: KEY has no prefix");
		};
	}

	/** The key as it is stored. */
	static byte[] stored(Bucket bucket, byte[] key) {
		if (bucket == Bucket.KEY) {
			return key;
		}
		byte[] stored = new byte[key.length + 1];
		stored[0] = prefix(bucket);
		System.arraycopy(key, 0, stored, 1, key.length);
		return stored;
	}

	/** The exclusive end of a scan as it is stored, or null for none. */
	static byte @Nullable [] storedEnd(Bucket bucket, byte @Nullable [] end) {
		if (end != null) {
			return stored(bucket, end);
		}
		return (bucket != Bucket.KEY) ? new byte[] { (byte) (prefix(bucket) + 1) } : null;
	}

}
