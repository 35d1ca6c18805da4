package dev.kvserver.server.internal.store.lease;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

import dev.kvserver.proto.replicapb.LeaseKeys;
import dev.kvserver.server.internal.store.key.Bytes;

/**
 * An immutable set of keys in unsigned byte order: the keys of one lease.
 * <p>
 * Most leases have one key, some have thousands, and readers need a consistent set while
 * the apply thread continues. Therefore, a change creates a new set, which shares most of
 * its content with the old one. The keys are in sorted chunks of limited size, and a
 * change copies one chunk and the array of chunks:
 *
 * <pre>
 * chunks: [ [a, c, f], [k, m], [q, t, x] ]  with(l):  [ [a, c, f], [k, l, m], [q, t, x] ]
 *                                                          same       new         same
 * </pre>
 *
 * A set of one key needs two small arrays, less than half the memory of a
 * {@code HashSet}.
 */
final class KeySet {

	static final KeySet EMPTY = new KeySet(new byte[0][][], 0);

	private static final int MAX_CHUNK = 128;

	private static final int MAX_LISTED_KEYS = 1_000;

	private static final int MAX_LISTED_BYTES = 128 << 10;

	private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

	private final byte[][][] chunks;

	private final int size;

	private KeySet(byte[][][] chunks, int size) {
		this.chunks = chunks;
		this.size = size;
	}

	int size() {
		return this.size;
	}

	/** Returns a set with the key added, or this set if it already contains the key. */
	KeySet with(byte[] key) {
		if (this.size == 0) {
			return new KeySet(new byte[][][] { { key } }, 1);
		}
		int at = chunkOf(key);
		byte[][] chunk = this.chunks[at];
		int found = Arrays.binarySearch(chunk, key, ORDER);
		if (found >= 0) {
			return this;
		}
		byte[][] grown = insert(chunk, -found - 1, key);
		return new KeySet((grown.length <= MAX_CHUNK) ? replace(at, grown) : split(at, grown), this.size + 1);
	}

	/** Returns a set with the key removed, or this set if it does not contain the key. */
	KeySet without(byte[] key) {
		if (this.size == 0) {
			return this;
		}
		int at = chunkOf(key);
		byte[][] chunk = this.chunks[at];
		int found = Arrays.binarySearch(chunk, key, ORDER);
		if (found < 0) {
			return this;
		}
		if (this.size == 1) {
			return EMPTY;
		}
		return new KeySet((chunk.length == 1) ? remove(this.chunks, at) : replace(at, remove(chunk, found)),
				this.size - 1);
	}

	/** The keys in ascending order, in a new list. */
	List<byte[]> toList() {
		List<byte[]> keys = new ArrayList<>(this.size);
		for (byte[][] chunk : this.chunks) {
			keys.addAll(Arrays.asList(chunk));
		}
		return keys;
	}

	/**
	 * Lists the keys. If the list would be too large, only the first and the last key are
	 * listed. The size is limited because many calls can each hold a list at the same
	 * time.
	 */
	LeaseKeys describe() {
		LeaseKeys.Builder listed = LeaseKeys.newBuilder();
		long bytes = 0;
		for (byte[] key : (this.size <= MAX_LISTED_KEYS) ? toList() : List.<byte[]>of()) {
			listed.addKeys(Bytes.wrap(key));
			bytes += key.length;
		}
		if (this.size > MAX_LISTED_KEYS || (this.size > 2 && bytes > MAX_LISTED_BYTES)) {
			byte[][] last = this.chunks[this.chunks.length - 1];
			listed.clearKeys()
				.addKeys(Bytes.wrap(this.chunks[0][0]))
				.addKeys(Bytes.wrap(last[last.length - 1]))
				.setAbridged(true);
		}
		return listed.build();
	}

	/**
	 * Returns the index of the last chunk whose first key is less than or equal to the
	 * given key, or 0 if there is no such chunk.
	 */
	private int chunkOf(byte[] key) {
		int low = 0;
		int end = this.chunks.length;
		while (end - low > 1) {
			int middle = (low + end) >>> 1;
			if (Arrays.compareUnsigned(this.chunks[middle][0], key) <= 0) {
				low = middle;
			}
			else {
				end = middle;
			}
		}
		return low;
	}

	private byte[][][] replace(int at, byte[][] chunk) {
		byte[][][] copy = this.chunks.clone();
		copy[at] = chunk;
		return copy;
	}

	private byte[][][] split(int at, byte[][] chunk) {
		byte[][][] copy = insert(this.chunks, at, Arrays.copyOf(chunk, chunk.length / 2));
		copy[at + 1] = Arrays.copyOfRange(chunk, chunk.length / 2, chunk.length);
		return copy;
	}

	private static <T> T[] insert(T[] array, int at, T element) {
		T[] copy = Arrays.copyOf(array, array.length + 1);
		System.arraycopy(array, at, copy, at + 1, array.length - at);
		copy[at] = element;
		return copy;
	}

	private static <T> T[] remove(T[] array, int at) {
		T[] copy = Arrays.copyOf(array, array.length - 1);
		System.arraycopy(array, at + 1, copy, at, copy.length - at);
		return copy;
	}

}
