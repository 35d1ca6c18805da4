package dev.kvserver.server.internal.replication.apply;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.ReadCost;
import dev.kvserver.server.internal.store.mvcc.TxnRead;

/**
 * Determines from the index how much a transaction reads for its response, copies and
 * deletes, before it is applied. The number of keys is only 0 if it reads nothing.
 */
public final class TxnCost {

	/**
	 * Counted for each read, since a key can exist when the request is applied even if it
	 * does not exist now.
	 */
	private static final ReadCost LOOK = new ReadCost(1, 0);

	/** A put exists as a value, in its stored form, and in the buffers of its batch. */
	private static final int VALUE_COPIES = 5;

	private TxnCost() {
	}

	/**
	 * Returns the cost of the more expensive branches, without evaluating compares.
	 * @param txn the state
	 * @param request the transaction, which must be valid
	 * @return the cost
	 */
	public static ReadCost atMost(TxnRead txn, TxnRequest request) {
		return of(txn, request, false).plus(new ReadCost(0, copiedBytes(txn, request)));
	}

	/**
	 * Returns the cost of the branches that are taken in the current state. Blocks on the
	 * disk if a compare needs a value that is not in memory.
	 * @param txn the state
	 * @param request the transaction, which must be valid
	 * @return the cost
	 */
	public static ReadCost of(TxnRead txn, TxnRequest request) {
		return of(txn, request, true).plus(new ReadCost(0, copiedBytes(txn, request)));
	}

	/**
	 * Returns the memory for the values that puts with {@code ignore_value} store again.
	 * Unlike a response, these cannot be left out if another branch is taken than
	 * expected, so the more expensive one counts.
	 * @param txn the state
	 * @param request the transaction, which must be valid
	 * @return bytes; only 0 if it has no such put
	 */
	public static long copiedBytes(TxnRead txn, TxnRequest request) {
		return Math.max(copiedBytes(txn, request.getSuccessList()), copiedBytes(txn, request.getFailureList()));
	}

	private static long copiedBytes(TxnRead txn, List<RequestOp> ops) {
		long bytes = 0;
		for (int i = 0; i < ops.size(); i++) {
			RequestOp op = ops.get(i);
			if (op.getRequestPut().getIgnoreValue()) {
				bytes += 1
						+ VALUE_COPIES * txn.cost(KeyRange.of(op.getRequestPut().getKey(), ByteString.EMPTY)).bytes();
			}
			else if (op.hasRequestTxn()) {
				bytes += copiedBytes(txn, op.getRequestTxn());
			}
		}
		return bytes;
	}

	private static ReadCost of(TxnRead txn, TxnRequest request, boolean conditions) {
		if (!conditions) {
			return of(txn, request.getSuccessList(), false).or(of(txn, request.getFailureList(), false));
		}
		return of(txn,
				TxnCompare.allHold(txn, request.getCompareList()) ? request.getSuccessList() : request.getFailureList(),
				true);
	}

	private static ReadCost of(TxnRead txn, List<RequestOp> ops, boolean conditions) {
		ReadCost cost = ReadCost.NONE;
		for (int i = 0; i < ops.size(); i++) {
			RequestOp op = ops.get(i);
			switch (op.getRequestCase()) {
				case REQUEST_RANGE -> cost = cost.plus(encoded(txn.cost(op.getRequestRange()))).plus(LOOK);
				case REQUEST_PUT -> {
					if (op.getRequestPut().getPrevKv()) {
						cost = cost.plus(all(txn, op.getRequestPut().getKey(), ByteString.EMPTY));
					}
				}
				case REQUEST_DELETE_RANGE -> {
					DeleteRangeRequest delete = op.getRequestDeleteRange();
					cost = cost.plus(txn.deletionCost(KeyRange.of(delete.getKey(), delete.getRangeEnd()), conditions));
					if (delete.getPrevKv()) {
						cost = cost.plus(all(txn, delete.getKey(), delete.getRangeEnd()));
					}
				}
				case REQUEST_TXN -> cost = cost.plus(of(txn, op.getRequestTxn(), conditions));
				case REQUEST_NOT_SET -> {
				}
			}
		}
		return cost;
	}

	private static ReadCost all(TxnRead txn, ByteString key, ByteString rangeEnd) {
		return encoded(txn.cost(KeyRange.of(key, rangeEnd))).plus(LOOK);
	}

	/**
	 * Adds the size of the encoded response: unlike ranges, it is not encoded in parts.
	 */
	private static ReadCost encoded(ReadCost cost) {
		return cost.plus(new ReadCost(0, cost.bytes()));
	}

}
