package dev.kvserver.server.internal.store.mvcc.view;

import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;

/**
 * An estimate of how much data a read visits and returns, based on the index alone.
 *
 * @param keys the number of keys to read
 * @param bytes the minimum memory use of the response; 0 if it is only known after
 * reading
 */
public record RangeSize(long keys, long bytes) {

	public static final RangeSize NONE = new RangeSize(0, 0);

	static RangeSize of(TreeIndex index, long currentRevision, RangeRequest request) {
		KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
		boolean current = request.getRevision() <= 0 || request.getRevision() == currentRevision;
		if (request.getCountOnly() && current) {
			return NONE;
		}
		boolean limited = request.getLimit() > 0 && request.getLimit() < Integer.MAX_VALUE;
		boolean cut = limited && current && RangeReader.isReadInKeyOrder(request);
		TreeIndex.Extent extent = extent(index, range, cut ? (int) request.getLimit() : Integer.MAX_VALUE);
		if (!current || request.getCountOnly() || RangeReader.isFiltered(request) || (limited && !cut)) {
			return new RangeSize(extent.keys(), 0);
		}
		return new RangeSize(extent.keys(),
				request.getKeysOnly() ? (long) extent.keys() * KeyValues.MESSAGE_BYTES : memoryBytes(extent));
	}

	/** The size of a whole range with its values. */
	static RangeSize of(TreeIndex index, KeyRange range) {
		TreeIndex.Extent extent = extent(index, range, Integer.MAX_VALUE);
		return new RangeSize(extent.keys(), memoryBytes(extent));
	}

	private static long memoryBytes(TreeIndex.Extent extent) {
		return extent.bytes() + (long) extent.keys() * KeyValues.MESSAGE_BYTES;
	}

	private static TreeIndex.Extent extent(TreeIndex index, KeyRange range, int maxKeys) {
		if (range.isSingle()) {
			KeyIndex key = index.getLive(range.start());
			return (key != null) ? new TreeIndex.Extent(1, key.dataBytes()) : TreeIndex.Extent.NONE;
		}
		return index.extent(range.start(), range.end(), maxKeys);
	}

}
