package dev.kvserver.server.internal.store.mvcc.view;

import java.util.function.LongSupplier;

import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;

/**
 * A part of a range.
 *
 * @param response the keys, and whether more follow. The header and the count are not set
 * @param remaining counts the keys of the range after this part
 */
public record RangeChunk(RangeResponse.Builder response, LongSupplier remaining) {

	/** The memory use of each key besides its encoded size. */
	public static final int KEY_BYTES = KeyValues.MESSAGE_BYTES;

	/**
	 * The number of keys after this part. When reading an earlier revision, this method
	 * has to visit each of these keys.
	 */
	public long countRemaining() {
		return this.response.getMore() ? this.remaining.getAsLong() : 0;
	}

}
