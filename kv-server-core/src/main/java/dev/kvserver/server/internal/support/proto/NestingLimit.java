package dev.kvserver.server.internal.support.proto;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * Limits how deeply the messages of a request are nested. Protobuf enforces the same
 * limit on requests from the network. A request that was built as an object in this JVM
 * can have any depth, so it could be written to the log, but could never be read back.
 */
public final class NestingLimit {

	/** The maximum number of levels below a request, as in protobuf. */
	public static final int MAX_LEVELS = 100;

	/** The additional levels in the log, where a request is a field of an entry. */
	public static final int LEVELS_OF_LOG = 2;

	private NestingLimit() {
	}

	/**
	 * Whether a transaction can be written to the log. Call this method before processing
	 * the transaction recursively.
	 */
	public static boolean fits(TxnRequest request) {
		return fits(request, MAX_LEVELS);
	}

	/** An operation and its request are two levels. */
	private static boolean fits(TxnRequest txn, int levels) {
		if (levels == 0) {
			return txn.getCompareCount() + txn.getSuccessCount() + txn.getFailureCount() == 0;
		}
		return fits(txn.getSuccessList(), levels - 2) && fits(txn.getFailureList(), levels - 2);
	}

	private static boolean fits(List<RequestOp> ops, int levels) {
		for (int i = 0; i < ops.size(); i++) {
			if (ops.get(i).hasRequestTxn() && !fits(ops.get(i).getRequestTxn(), levels)) {
				return false;
			}
		}
		return true;
	}

}
