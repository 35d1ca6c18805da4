package dev.kvserver.server.internal.service.kv;

import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.support.proto.NestingLimit;

/**
 * Performs the request checks that do not depend on the store's state (etcd-contract
 * sections 2.3 to 2.7). Each check throws the same error as etcd.
 */
public final class RequestChecks {

	private final int maxTxnOps;

	/** Creates the checks with a limit on the number of operations per transaction. */
	public RequestChecks(int maxTxnOps) {
		this.maxTxnOps = maxTxnOps;
	}

	static void check(RangeRequest request) {
		if (request.getKey().isEmpty()) {
			throw EtcdError.EMPTY_KEY.exception();
		}
		if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
				|| request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
			throw EtcdError.INVALID_SORT_OPTION.exception();
		}
	}

	private static void check(PutRequest request) {
		if (request.getKey().isEmpty()) {
			throw EtcdError.EMPTY_KEY.exception();
		}
		if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
			throw EtcdError.VALUE_PROVIDED.exception();
		}
		if (request.getIgnoreLease() && request.getLease() != 0) {
			throw EtcdError.LEASE_PROVIDED.exception();
		}
	}

	private static void check(DeleteRangeRequest request) {
		if (request.getKey().isEmpty()) {
			throw EtcdError.EMPTY_KEY.exception();
		}
	}

	/**
	 * Checks how deeply a txn is nested. This check must run first, since the other
	 * checks are recursive.
	 */
	public static void checkNesting(TxnRequest request) {
		if (!NestingLimit.fits(request)) {
			throw EtcdError.NESTED_TOO_DEEP.exception();
		}
	}

	/** Checks the put, the deletion or the txn in a log entry. */
	public void check(InternalRaftRequestOrBuilder request) {
		if (request.hasPut()) {
			check(request.getPut());
		}
		if (request.hasDeleteRange()) {
			check(request.getDeleteRange());
		}
		if (request.hasTxn()) {
			check(request.getTxn(), this.maxTxnOps);
			TxnKeys.check(request.getTxn());
		}
	}

	private static void check(TxnRequest request, int maxOps) {
		int ops = Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
		if (ops > maxOps) {
			throw EtcdError.TOO_MANY_OPS.exception();
		}
		for (Compare compare : request.getCompareList()) {
			if (compare.getKey().isEmpty()) {
				throw EtcdError.EMPTY_KEY.exception();
			}
		}
		check(request.getSuccessList(), maxOps - ops);
		check(request.getFailureList(), maxOps - ops);
	}

	private static void check(List<RequestOp> ops, int maxOps) {
		for (RequestOp op : ops) {
			switch (op.getRequestCase()) {
				case REQUEST_RANGE -> check(op.getRequestRange());
				case REQUEST_PUT -> check(op.getRequestPut());
				case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
				case REQUEST_TXN -> check(op.getRequestTxn(), maxOps);
				case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
			}
		}
	}

}
