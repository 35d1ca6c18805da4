package dev.kvserver.server.internal.replication.apply;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.view.RangeSize;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;

/**
 * The resources that a request needs, as estimated in advance from the index.
 *
 * @param storedBytes the size of the request's keys and values, as etcd counts them for
 * the quota (etcd-contract sections 2.5, 2.7 and 2.10)
 * @param copies the number of puts with {@code ignore_value}, which store a value again
 * @param copiedBytes the size of those keys and values
 * @param responseKeys the number of keys that are read for the response; 0 only if
 * nothing is read
 * @param responseBytes the minimum memory needed for the response and its encoded form
 * @param steps the work caused by the compare and range operations. One step is a visit
 * to one key in the index. Even a small request can visit all keys many times. Deletions
 * are not counted, since each key is only deleted once
 */
public record RequestCost(long storedBytes, long copies, long copiedBytes, long responseKeys, long responseBytes,
		long steps) {

	/** The cost of a new lease. */
	public static final RequestCost LEASE = ofStored(64);

	static final RequestCost NONE = ofStored(0);

	private static final long KEY_OVERHEAD_BYTES = 256;

	/** The steps to select and sort one key of a range. */
	private static final int SELECT_STEPS = 10;

	/** The steps to read one value. */
	private static final int VALUE_STEPS = 40;

	private static final int VALUE_BYTES_PER_STEP = 32;

	private static RequestCost ofStored(long bytes) {
		return new RequestCost(bytes, 0, 0, 0, 0, 0);
	}

	static RequestCost ofPut(PutRequest request) {
		return ofStored(KEY_OVERHEAD_BYTES + request.getKey().size() + request.getValue().size());
	}

	static RequestCost ofCopy(RangeSize value) {
		return new RequestCost(0, 1, value.bytes(), 0, 0, 0);
	}

	/** Counts one extra key, since a key may be created before the request is applied. */
	static RequestCost ofResponse(RangeSize keys) {
		return new RequestCost(0, 0, 0, keys.keys() + 1, 2 * keys.bytes(), 0);
	}

	private static RequestCost ofSteps(long steps) {
		return new RequestCost(0, 0, 0, 0, 0, steps);
	}

	static RequestCost ofCompare(TxnRead state, Compare compare) {
		boolean comparesValues = compare.getTarget() == Compare.CompareTarget.VALUE;
		if (compare.getRangeEnd().isEmpty() && !comparesValues) {
			return NONE;
		}
		RangeSize all = state.size(KeyRange.of(compare.getKey(), compare.getRangeEnd()));
		return ofSteps(all.keys() + (comparesValues ? valueSteps(all, all.keys()) : 0));
	}

	static RequestCost ofRange(TxnRead state, RangeRequest request, long maxSteps) {
		RangeSize size = state.size(request);
		return request.getRangeEnd().isEmpty() ? ofResponse(size)
				: ofResponse(size).plus(ofSteps(rangeSteps(state, request, size, maxSteps)));
	}

	private static long rangeSteps(TxnRead state, RangeRequest request, RangeSize size, long maxSteps) {
		KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
		// Treat any explicit revision as an earlier one. Even the current revision may be
		// in the past by the time the transaction is applied.
		boolean earlier = request.getRevision() > 0;
		long keys = earlier ? state.countWithDeleted(range, maxSteps / SELECT_STEPS + 1) : size.keys();
		if (request.getCountOnly()) {
			return keys * SELECT_STEPS;
		}
		if (request.getSortTarget() == RangeRequest.SortTarget.VALUE) {
			return keys * SELECT_STEPS + valueSteps(state.size(range), keys);
		}
		// The size of the values is not counted here, since the response size limit
		// already bounds it.
		long values = request.getKeysOnly() ? 0 : Math.min(keys, (request.getLimit() > 0) ? request.getLimit() : keys);
		return keys * SELECT_STEPS + (earlier ? keys : values) * VALUE_STEPS;
	}

	/**
	 * The steps to read {@code count} values, assuming that each has the average size of
	 * the values in the range.
	 */
	private static long valueSteps(RangeSize range, long count) {
		return count * (VALUE_STEPS + range.bytes() / Math.max(1, range.keys()) / VALUE_BYTES_PER_STEP);
	}

	/**
	 * Checks the total size of the values that puts with {@code ignore_value} copy. All
	 * of these copies are in memory while the request is applied. A single copy is always
	 * allowed, since that value has been stored before.
	 * @throws dev.kvserver.api.EtcdException {@code RESPONSE_TOO_LARGE}
	 */
	public void checkCopies(long maxBytes) {
		if (this.copies > 1 && this.copiedBytes > maxBytes) {
			throw EtcdError.RESPONSE_TOO_LARGE.exception(("kvserver: the puts with ignore_value would copy %d bytes, "
					+ "and the limit is %d; use several transactions")
				.formatted(this.copiedBytes, maxBytes));
		}
	}

	/** Returns the sum of this cost and the other cost. */
	RequestCost plus(RequestCost other) {
		return new RequestCost(this.storedBytes + other.storedBytes, this.copies + other.copies,
				this.copiedBytes + other.copiedBytes, this.responseKeys + other.responseKeys,
				this.responseBytes + other.responseBytes, this.steps + other.steps);
	}

	/**
	 * Returns the worst-case cost of taking either of two branches. The steps are summed,
	 * since estimating them takes time even for the branch that is not taken.
	 */
	RequestCost or(RequestCost other) {
		return new RequestCost(Math.max(this.storedBytes, other.storedBytes), Math.max(this.copies, other.copies),
				Math.max(this.copiedBytes, other.copiedBytes), Math.max(this.responseKeys, other.responseKeys),
				Math.max(this.responseBytes, other.responseBytes), this.steps + other.steps);
	}

}
