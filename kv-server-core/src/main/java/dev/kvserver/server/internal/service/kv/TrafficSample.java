package dev.kvserver.server.internal.service.kv;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import dev.kvserver.server.internal.store.key.Bytes;

/**
 * A request that {@link TrafficSampler} has sampled.
 *
 * @param timeNanos when it was completed
 * @param durationNanos how long it took
 * @param weight the number of requests that it stands for
 * @param write whether the request needs the log
 * @param bytes the size of the request and its response
 * @param operation what it did, {@code null} for a txn without any key
 */
record TrafficSample(long timeNanos, long durationNanos, int weight, boolean write, long bytes,
		@Nullable Operation operation) {

	private static final int MAX_KEY_BYTES = 256;

	/**
	 * Creates the sample of a range, a put, a deletion or a txn. The response is
	 * {@code null} if the request failed.
	 */
	static TrafficSample of(Message request, @Nullable Message response, int weight, long timeNanos,
			long durationNanos) {
		boolean write = (request instanceof TxnRequest txn) ? !TxnReader.isReadOnly(txn)
				: !(request instanceof RangeRequest);
		long bytes = (long) request.getSerializedSize() + ((response != null) ? response.getSerializedSize() : 0);
		return new TrafficSample(timeNanos, durationNanos, weight, write, bytes, operation(request, response));
	}

	private static @Nullable Operation operation(Message request, @Nullable Message response) {
		if (request instanceof RangeRequest range) {
			return Operation.of(range.getKey(), false, 1);
		}
		if (request instanceof PutRequest put) {
			return Operation.of(put.getKey(), true, 1);
		}
		if (request instanceof DeleteRangeRequest delete) {
			return Operation.of(delete.getKey(), true, 1);
		}
		return anyOf((TxnRequest) request, (response instanceof TxnResponse txn) ? txn : null, 1);
	}

	/**
	 * Picks a random operation to represent all operations in the executed branch. If the
	 * branch is empty, the txn has only read the keys that it compares.
	 */
	private static @Nullable Operation anyOf(TxnRequest txn, @Nullable TxnResponse response, long count) {
		List<RequestOp> ops = (response == null || response.getSucceeded()) ? txn.getSuccessList()
				: txn.getFailureList();
		if (ops.isEmpty()) {
			return (txn.getCompareCount() > 0) ? Operation.of(txn.getCompare(0).getKey(), false, count) : null;
		}
		int index = ThreadLocalRandom.current().nextInt(ops.size());
		RequestOp op = ops.get(index);
		long all = count * ops.size();
		return switch (op.getRequestCase()) {
			case REQUEST_RANGE -> Operation.of(op.getRequestRange().getKey(), false, all);
			case REQUEST_PUT -> Operation.of(op.getRequestPut().getKey(), true, all);
			case REQUEST_DELETE_RANGE -> Operation.of(op.getRequestDeleteRange().getKey(), true, all);
			case REQUEST_TXN -> (response != null && index < response.getResponsesCount())
					? anyOf(op.getRequestTxn(), response.getResponses(index).getResponseTxn(), all) : null;
			case REQUEST_NOT_SET -> null;
		};
	}

	/**
	 * An operation in a request.
	 *
	 * @param key the first 256 bytes of its key, or of the start of its range
	 * @param write whether it is a put or a deletion
	 * @param count how many of the request's operations this operation represents
	 */
	record Operation(ByteString key, boolean write, long count) {

		/**
		 * Copies the key, since the original may share its memory with a large request.
		 */
		static Operation of(ByteString key, boolean write, long count) {
			return new Operation(Bytes.wrap(key.substring(0, Math.min(key.size(), MAX_KEY_BYTES)).toByteArray()), write,
					count);
		}

	}

}
