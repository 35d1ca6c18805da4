package dev.kvserver.server.internal.replication.apply;

import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;
import dev.kvserver.server.internal.support.memory.ResponseMemory;

/**
 * Executes read-only transactions, which do not go through the log.
 */
public final class TxnReader {

	private TxnReader() {
	}

	/**
	 * Whether a transaction only reads.
	 * @param request the transaction
	 * @return {@code true} if all operations of both branches are ranges; {@code false}
	 * if there are nested transactions
	 */
	public static boolean isReadOnly(TxnRequest request) {
		return allRanges(request.getSuccessList(), false) && allRanges(request.getFailureList(), false);
	}

	/**
	 * Whether a read-only transaction is serializable.
	 * @param request the transaction, which must be read-only
	 * @return {@code true} if all ranges are serializable, so that the local state can be
	 * read without waiting
	 */
	public static boolean isSerializable(TxnRequest request) {
		return allRanges(request.getSuccessList(), true) && allRanges(request.getFailureList(), true);
	}

	/** Returns the highest revision that a read-only transaction names, 0 for none. */
	public static long highestRevision(TxnRequest request) {
		return Math.max(highestRevision(request.getSuccessList()), highestRevision(request.getFailureList()));
	}

	private static long highestRevision(List<RequestOp> ops) {
		long highest = 0;
		for (int i = 0; i < ops.size(); i++) {
			highest = Math.max(highest, ops.get(i).getRequestRange().getRevision());
		}
		return highest;
	}

	private static boolean allRanges(List<RequestOp> ops, boolean serializable) {
		for (int i = 0; i < ops.size(); i++) {
			RequestOp op = ops.get(i);
			if (!op.hasRequestRange() || (serializable && !op.getRequestRange().getSerializable())) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Executes a read-only transaction.
	 * @param txn the state
	 * @param request the transaction, which must be valid and read-only
	 * @param memory counts the memory of the response
	 * @return the response, with the revision in its header
	 * @throws dev.kvserver.api.EtcdException {@code COMPACTED}, {@code FUTURE_REV} or
	 * {@code RESPONSE_TOO_LARGE}
	 */
	public static TxnResponse.Builder read(TxnRead txn, TxnRequest request, ResponseMemory memory) {
		memory.restart();
		boolean succeeded = TxnCompare.allHold(txn, request.getCompareList());
		List<RequestOp> ops = succeeded ? request.getSuccessList() : request.getFailureList();
		for (int i = 0; i < ops.size(); i++) {
			checkRange(txn, ops.get(i).getRequestRange());
		}
		TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
		for (int i = 0; i < ops.size(); i++) {
			response.addResponses(
					ResponseOp.newBuilder().setResponseRange(txn.range(ops.get(i).getRequestRange(), memory)));
		}
		return response.setHeader(ResponseHeader.newBuilder().setRevision(txn.revision()));
	}

	/**
	 * Returns the operations of the branches that a transaction would take now. Blocks on
	 * the disk if a compare needs a value that is not in memory.
	 * @param txn the state
	 * @param request the transaction, which must be valid
	 * @return a transaction without compares
	 */
	public static TxnRequest takenBranches(TxnRead txn, TxnRequest request) {
		boolean succeeded = TxnCompare.allHold(txn, request.getCompareList());
		TxnRequest.Builder taken = TxnRequest.newBuilder();
		for (RequestOp op : succeeded ? request.getSuccessList() : request.getFailureList()) {
			taken.addAllSuccess(
					op.hasRequestTxn() ? takenBranches(txn, op.getRequestTxn()).getSuccessList() : List.of(op));
		}
		return taken.build();
	}

	static void checkRange(TxnRead txn, RangeRequest request) {
		long revision = request.getRevision();
		if (revision > txn.revision()) {
			throw EtcdError.FUTURE_REV.exception();
		}
		if (revision != 0 && revision < txn.oldestFor(revision)) {
			throw EtcdError.COMPACTED.exception();
		}
	}

}
