package dev.kvserver.server.internal.store.mvcc;

import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.internal.store.key.KeyRange;

/**
 * The cost of reading and deleting, as far as the index knows it.
 *
 * @param keys the number of keys to read
 * @param bytes the minimum memory use of the response and of deleted keys; 0 if it is
 * only known after reading
 */
public record ReadCost(long keys, long bytes) {

	/** No cost. */
	public static final ReadCost NONE = new ReadCost(0, 0);

	/**
	 * The memory use of each deleted key until the batch is written, without copies of
	 * the key.
	 */
	private static final int DELETED_BYTES = 200;

	private static final int KEY_COPIES = 5;

	/** Deletions below this size are not counted. */
	private static final int DELETED_BYTES_FREE = 1 << 20;

	/** The cost of a range request. */
	static ReadCost of(TreeIndex index, long currentRevision, RangeRequest request) {
		KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
		boolean current = request.getRevision() <= 0 || request.getRevision() == currentRevision;
		if (request.getCountOnly() && current) {
			return NONE;
		}
		boolean limited = request.getLimit() > 0 && request.getLimit() < Integer.MAX_VALUE;
		boolean cut = limited && current && RangeReader.isReadInKeyOrder(request);
		TreeIndex.Extent extent = extent(index, range, cut ? (int) request.getLimit() : Integer.MAX_VALUE);
		if (!current || request.getCountOnly() || RangeReader.isFiltered(request) || (limited && !cut)) {
			return new ReadCost(extent.keys(), 0);
		}
		return new ReadCost(extent.keys(),
				request.getKeysOnly() ? (long) extent.keys() * KeyValues.MESSAGE_BYTES : memoryBytes(extent));
	}

	/** The cost of reading a whole range. */
	static ReadCost of(TreeIndex index, KeyRange range) {
		TreeIndex.Extent extent = extent(index, range, Integer.MAX_VALUE);
		return new ReadCost(extent.keys(), memoryBytes(extent));
	}

	private static long memoryBytes(TreeIndex.Extent extent) {
		return extent.bytes() + (long) extent.keys() * KeyValues.MESSAGE_BYTES;
	}

	/**
	 * The cost of deleting a whole range.
	 * @param exact whether to visit each key if there are many or large ones; otherwise
	 * values count like keys
	 */
	static ReadCost ofDeletion(TreeIndex index, KeyRange range, boolean exact) {
		TreeIndex.Extent extent = extent(index, range, Integer.MAX_VALUE);
		long size = (exact && !isFree(extent.keys(), extent.bytes())) ? keyBytes(index, range) : extent.bytes();
		return isFree(extent.keys(), size) ? NONE : new ReadCost(0, deletionBytes(extent.keys(), size));
	}

	private static boolean isFree(int keys, long keyBytes) {
		return deletionBytes(keys, keyBytes) <= DELETED_BYTES_FREE;
	}

	private static long deletionBytes(int keys, long keyBytes) {
		return (long) keys * DELETED_BYTES + KEY_COPIES * keyBytes;
	}

	private static long keyBytes(TreeIndex index, KeyRange range) {
		long bytes = 0;
		TreeIndex.Cursor cursor = index.liveCursor(range.start());
		for (KeyIndex key = cursor.next(); key != null && range.isBelowEnd(key.key()); key = cursor.next()) {
			bytes += key.key().length;
		}
		return bytes;
	}

	private static TreeIndex.Extent extent(TreeIndex index, KeyRange range, int keysMax) {
		if (range.isEmpty()) {
			return TreeIndex.Extent.NONE;
		}
		if (range.isSingle()) {
			KeyIndex key = index.get(range.start());
			return (key != null && key.isLive()) ? new TreeIndex.Extent(1, key.dataBytes()) : TreeIndex.Extent.NONE;
		}
		return index.extent(range.start(), range.end(), keysMax);
	}

	/**
	 * Adds another cost.
	 * @param other the other cost
	 * @return the sum
	 */
	public ReadCost plus(ReadCost other) {
		return new ReadCost(this.keys + other.keys, this.bytes + other.bytes);
	}

	/**
	 * Combines the costs of two alternatives.
	 * @param other the alternative
	 * @return the maximum of each
	 */
	public ReadCost or(ReadCost other) {
		return new ReadCost(Math.max(this.keys, other.keys), Math.max(this.bytes, other.bytes));
	}

}
