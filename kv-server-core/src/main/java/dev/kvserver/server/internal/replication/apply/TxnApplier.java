package dev.kvserver.server.internal.replication.apply;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;

import static java.util.Objects.requireNonNull;

/**
 * Applies puts, deletes and transactions (etcd-contract sections 2.5 to 2.7).
 * <p>
 * A transaction cannot be rolled back, so it is applied in three passes. First all
 * compares are evaluated, which determines the branches. Then everything that can fail in
 * these branches is checked. Then the operations are applied in order and cannot fail.
 * Corresponds to etcd's {@code txn/txn.go}.
 */
final class TxnApplier {

	private final Lessor lessor;

	TxnApplier(Lessor lessor) {
		this.lessor = lessor;
	}

	TxnResponse.Builder apply(WriteTxn txn, TxnRequest request, ResponseBuilder reply) {
		Branch path = choose(txn, request);
		check(txn, path);
		// In etcd's metrics, evaluating the compares and running the checks counts as a
		// separate transaction.
		txn.noteEnd();
		TxnResponse.Builder response = execute(txn, path, reply);
		return response.setHeader(header(txn.revision()));
	}

	/**
	 * The branch that a transaction takes. Also holds the branches that its nested
	 * transactions take, in order.
	 */
	private record Branch(boolean succeeded, List<RequestOp> ops, List<Branch> nested) {
	}

	private static Branch choose(TxnRead txn, TxnRequest request) {
		boolean succeeded = TxnCompare.allHold(txn, request.getCompareList());
		List<RequestOp> ops = succeeded ? request.getSuccessList() : request.getFailureList();
		List<Branch> nested = List.of();
		for (int i = 0; i < ops.size(); i++) {
			RequestOp op = ops.get(i);
			if (op.hasRequestTxn()) {
				nested = nested.isEmpty() ? new ArrayList<>() : nested;
				nested.add(choose(txn, op.getRequestTxn()));
			}
		}
		return new Branch(succeeded, ops, nested);
	}

	private void check(WriteTxn txn, Branch branch) {
		int nested = 0;
		for (int i = 0; i < branch.ops.size(); i++) {
			RequestOp op = branch.ops.get(i);
			switch (op.getRequestCase()) {
				case REQUEST_RANGE -> TxnReader.checkRange(txn, op.getRequestRange());
				case REQUEST_PUT -> {
					checkLease(op.getRequestPut());
					noteRead(txn, op.getRequestPut());
					checkKey(txn, op.getRequestPut());
				}
				case REQUEST_TXN -> check(txn, branch.nested.get(nested++));
				case REQUEST_DELETE_RANGE, REQUEST_NOT_SET -> {
				}
			}
		}
	}

	private void checkLease(PutRequest request) {
		if (request.getLease() != 0 && !this.lessor.exists(request.getLease())) {
			throw EtcdError.LEASE_NOT_FOUND.exception();
		}
	}

	/** A put that reads the previous value also counts as a range read in the metrics. */
	private static void noteRead(TxnRead txn, PutRequest request) {
		if (request.getIgnoreValue() || request.getIgnoreLease() || request.getPrevKv()) {
			txn.noteRange();
		}
	}

	private static void checkKey(TxnRead txn, PutRequest request) {
		if ((request.getIgnoreValue() || request.getIgnoreLease()) && txn.find(Bytes.of(request.getKey())) == null) {
			throw EtcdError.KEY_NOT_FOUND.exception();
		}
	}

	private TxnResponse.Builder execute(WriteTxn txn, Branch branch, ResponseBuilder reply) {
		TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(branch.succeeded);
		int nested = 0;
		for (int i = 0; i < branch.ops.size(); i++) {
			RequestOp op = branch.ops.get(i);
			ResponseOp.Builder result = ResponseOp.newBuilder();
			switch (op.getRequestCase()) {
				case REQUEST_RANGE -> result.setResponseRange(reply.range(txn, op.getRequestRange()));
				case REQUEST_PUT -> {
					noteRead(txn, op.getRequestPut());
					result.setResponsePut(executePut(txn, op.getRequestPut(), reply));
				}
				case REQUEST_DELETE_RANGE ->
					result.setResponseDeleteRange(deleteRange(txn, op.getRequestDeleteRange(), reply));
				case REQUEST_TXN -> result.setResponseTxn(execute(txn, branch.nested.get(nested++), reply)
					.setHeader(ResponseHeader.getDefaultInstance()));
				case REQUEST_NOT_SET -> {
				}
			}
			response.addResponses(result);
		}
		return response;
	}

	/** Checks and applies a put. */
	PutResponse.Builder put(WriteTxn txn, PutRequest request, ResponseBuilder reply) {
		checkLease(request);
		noteRead(txn, request);
		checkKey(txn, request);
		return executePut(txn, request, reply);
	}

	private PutResponse.Builder executePut(WriteTxn txn, PutRequest request, ResponseBuilder reply) {
		byte[] key = Bytes.of(request.getKey());
		long lease = request.getLease();
		PutResponse.Builder response = PutResponse.newBuilder();
		KeyIndex before = (request.getIgnoreValue() || request.getIgnoreLease() || request.getPrevKv()) ? txn.find(key)
				: null;
		if (before != null) {
			lease = request.getIgnoreLease() ? before.lease() : lease;
			if (request.getPrevKv()) {
				reply.previous(txn, before, response);
			}
		}
		if (before != null && request.getIgnoreValue()) {
			txn.putAgain(before, lease);
		}
		else {
			before = txn.put(key, Bytes.of(request.getValue()), lease);
		}
		moveAttachment(txn, key, before, lease);
		return response.setHeader(header(txn.revision()));
	}

	private void moveAttachment(WriteTxn txn, byte[] key, @Nullable KeyIndex replaced, long lease) {
		long before = (replaced != null) ? replaced.lease() : 0;
		if (before != lease) {
			this.lessor.detach(before, key);
		}
		// Attach the key even if its lease has not changed. In restored data, the lease
		// may have been granted after the key was stored, or may not exist at all.
		if (lease != 0 && this.lessor.exists(lease)) {
			// Share the index's key array, since the memory accounting would miss a copy.
			this.lessor.attach(lease, requireNonNull((replaced != null) ? replaced : txn.find(key)).key());
		}
	}

	DeleteRangeResponse.Builder deleteRange(WriteTxn txn, DeleteRangeRequest request, ResponseBuilder reply) {
		txn.noteDelete();
		if (request.getPrevKv()) {
			txn.noteRange();
		}
		List<KeyIndex> found = txn.findAll(KeyRange.of(request.getKey(), request.getRangeEnd()));
		DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder().setDeleted(found.size());
		if (request.getPrevKv()) {
			reply.previous(txn, found, response);
		}
		for (int i = 0; i < found.size(); i++) {
			KeyIndex key = found.get(i);
			this.lessor.detach(key.lease(), key.key());
			txn.delete(key);
		}
		return response.setHeader(header(txn.revision()));
	}

	static ResponseHeader.Builder header(long revision) {
		return ResponseHeader.newBuilder().setRevision(revision);
	}

}
