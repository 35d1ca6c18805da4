package dev.kvserver.server.internal.replication.apply;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.ReadCost;
import dev.kvserver.server.internal.store.mvcc.TxnRead;

/**
 * Determines from the index how long the compares and ranges of a transaction can take. A
 * small request can name all keys many times, and no other write is applied meanwhile.
 * <p>
 * The unit is a step: a look at one key in the index. What the size of the request or of
 * the response limits is not counted. Neither are deletions, since each key is only
 * deleted once.
 */
public final class TxnWork {

	/** The steps to select and sort one key of a range. */
	private static final int SELECT_STEPS = 10;

	/** The steps to read one value. */
	private static final int VALUE_STEPS = 40;

	private static final int VALUE_BYTES_PER_STEP = 32;

	private TxnWork() {
	}

	/**
	 * Returns the steps of the compares and of the more expensive branches.
	 * @param txn the state
	 * @param request the transaction, which must be valid
	 * @param stepsMax counting ends above this number
	 * @return the steps, or any number above {@code stepsMax}
	 */
	public static long steps(TxnRead txn, TxnRequest request, long stepsMax) {
		long steps = 0;
		for (int i = 0; i < request.getCompareCount() && steps <= stepsMax; i++) {
			steps += steps(txn, request.getCompare(i));
		}
		return steps + Math.max(steps(txn, request.getSuccessList(), stepsMax - steps),
				steps(txn, request.getFailureList(), stepsMax - steps));
	}

	private static long steps(TxnRead txn, List<RequestOp> ops, long stepsMax) {
		long steps = 0;
		for (int i = 0; i < ops.size() && steps <= stepsMax; i++) {
			RequestOp op = ops.get(i);
			if (op.hasRequestTxn()) {
				steps += steps(txn, op.getRequestTxn(), stepsMax - steps);
			}
			else if (op.hasRequestRange()) {
				steps += steps(txn, op.getRequestRange(), stepsMax - steps);
			}
		}
		return steps;
	}

	private static long steps(TxnRead txn, Compare compare) {
		boolean ofValues = compare.getTarget() == Compare.CompareTarget.VALUE;
		if (compare.getRangeEnd().isEmpty() && !ofValues) {
			return 0;
		}
		ReadCost all = txn.cost(KeyRange.of(compare.getKey(), compare.getRangeEnd()));
		return all.keys() + (ofValues ? values(all, all.keys()) : 0);
	}

	private static long steps(TxnRead txn, RangeRequest request, long stepsMax) {
		if (request.getRangeEnd().isEmpty()) {
			return 0;
		}
		KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
		// The current revision is an earlier one when the transaction is applied.
		boolean earlier = request.getRevision() > 0;
		long keys = earlier ? txn.countWithDeleted(range, stepsMax / SELECT_STEPS + 1) : txn.cost(request).keys();
		if (request.getCountOnly()) {
			return keys * SELECT_STEPS;
		}
		if (request.getSortTarget() == RangeRequest.SortTarget.VALUE) {
			return keys * SELECT_STEPS + values(txn.cost(range), keys);
		}
		// The limit for responses applies to the size of these values.
		long values = request.getKeysOnly() ? 0 : Math.min(keys, (request.getLimit() > 0) ? request.getLimit() : keys);
		return keys * SELECT_STEPS + (earlier ? keys : values) * VALUE_STEPS;
	}

	/** The steps to read a number of values that have the average size of a range. */
	private static long values(ReadCost range, long count) {
		return count * (VALUE_STEPS + range.bytes() / Math.max(1, range.keys()) / VALUE_BYTES_PER_STEP);
	}

}
