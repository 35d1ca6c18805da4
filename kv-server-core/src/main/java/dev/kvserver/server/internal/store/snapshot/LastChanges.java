package dev.kvserver.server.internal.store.snapshot;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;

import com.google.common.hash.Hashing;

/**
 * Maps each key to the sequence number of its last change. Backups are verified inside a
 * running server, where a map of all keys would need as much heap as the server's index.
 * This class therefore uses an open-addressing hash table of longs, in which each key is
 * represented by 128 bits of its SHA-256 hash.
 */
final class LastChanges {

	/** Marks a deleted key. Such keys are dropped, since their number is unbounded. */
	static final long DELETED = -1;

	/** Two halves of the hash, and the number of the change; 0 for a free slot. */
	private static final int SLOT = 3;

	private long[] slots = new long[SLOT * 1024];

	private int size;

	/** Sets the number of a key, which is above 0 or {@link #DELETED}. */
	void put(byte[] key, long number) {
		if (this.size >= this.slots.length / SLOT / 4 * 3) {
			rebuild();
		}
		ByteBuffer hash = hash(key);
		put(hash.getLong(0), hash.getLong(Long.BYTES), number);
	}

	/** Returns the number of a key, 0 for none. */
	long get(byte[] key) {
		ByteBuffer hash = hash(key);
		return this.slots[find(hash.getLong(0), hash.getLong(Long.BYTES)) + 2];
	}

	private static ByteBuffer hash(byte[] key) {
		return ByteBuffer.wrap(Hashing.sha256().hashBytes(key).asBytes());
	}

	private void put(long high, long low, long number) {
		int at = find(high, low);
		this.size += (this.slots[at + 2] == 0) ? 1 : 0;
		this.slots[at] = high;
		this.slots[at + 1] = low;
		this.slots[at + 2] = number;
	}

	private int find(long high, long low) {
		int at = SLOT * Math.floorMod(low, this.slots.length / SLOT);
		while (this.slots[at + 2] != 0 && (this.slots[at] != high || this.slots[at + 1] != low)) {
			at = (at + SLOT) % this.slots.length;
		}
		return at;
	}

	private void rebuild() {
		long[] old = this.slots;
		long live = IntStream.range(0, old.length / SLOT).filter((slot) -> old[SLOT * slot + 2] > 0).count();
		this.slots = new long[Math.toIntExact(SLOT * (1024 + 2 * live))];
		this.size = 0;
		for (int at = 0; at < old.length; at += SLOT) {
			if (old[at + 2] > 0) {
				put(old[at], old[at + 1], old[at + 2]);
			}
		}
	}

}
