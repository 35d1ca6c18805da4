package dev.kvserver.api.internal;

import java.time.Duration;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.Compare.CompareTarget;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/** Creates etcd's requests, and the comparisons and operations of its transactions. */
public final class Requests {

	private Requests() {
	}

	/** Reads one key. */
	public static RangeRequest range(ByteString key) {
		return RangeRequest.newBuilder().setKey(key).build();
	}

	/** Reads the keys with a prefix; all keys if it is empty. */
	public static RangeRequest.Builder prefix(ByteString prefix) {
		return RangeRequest.newBuilder().setKey(Keys.prefixStart(prefix)).setRangeEnd(Keys.prefixEnd(prefix));
	}

	/** Sets a key. The lease is 0 for none. */
	public static PutRequest put(ByteString key, ByteString value, long lease) {
		return PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease).build();
	}

	/** Deletes one key. */
	public static DeleteRangeRequest delete(ByteString key) {
		return DeleteRangeRequest.newBuilder().setKey(key).build();
	}

	/** Deletes the keys with a prefix; all keys if it is empty. */
	public static DeleteRangeRequest deletePrefix(ByteString prefix) {
		return DeleteRangeRequest.newBuilder()
			.setKey(Keys.prefixStart(prefix))
			.setRangeEnd(Keys.prefixEnd(prefix))
			.build();
	}

	/**
	 * Grants a lease. The time to live must be positive, and is rounded up to whole
	 * seconds.
	 */
	public static LeaseGrantRequest leaseGrant(Duration timeToLive) {
		if (timeToLive.isNegative() || timeToLive.isZero()) {
			throw new IllegalArgumentException("timeToLive: " + timeToLive + " (expected: above 0)");
		}
		long seconds = timeToLive.plusSeconds(1).minusNanos(1).toSeconds();
		return LeaseGrantRequest.newBuilder().setTTL(seconds).build();
	}

	public static LeaseRevokeRequest leaseRevoke(long id) {
		return LeaseRevokeRequest.newBuilder().setID(id).build();
	}

	/** Whether a request cannot change anything, so that it is safe to repeat. */
	public static boolean isRead(Object request) {
		if (request instanceof TxnRequest txn) {
			return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
				.allMatch((op) -> op.hasRequestRange() || (op.hasRequestTxn() && isRead(op.getRequestTxn())));
		}
		return request instanceof RangeRequest || request instanceof LeaseTimeToLiveRequest;
	}

	/** Runs an operation if a condition holds. */
	public static TxnRequest txnIf(Compare condition, RequestOp operation) {
		return TxnRequest.newBuilder().addCompare(condition).addSuccess(operation).build();
	}

	/**
	 * Requires that a key was created at the given revision. Pass 0 to require that the
	 * key does not exist.
	 */
	public static Compare createdAt(ByteString key, long revision) {
		return Compare.newBuilder().setKey(key).setTarget(CompareTarget.CREATE).setCreateRevision(revision).build();
	}

	/**
	 * Requires that a key was last modified at the given revision. Pass 0 to require that
	 * the key does not exist.
	 */
	public static Compare modifiedAt(ByteString key, long revision) {
		return Compare.newBuilder().setKey(key).setTarget(CompareTarget.MOD).setModRevision(revision).build();
	}

	/**
	 * Requires that a key either does not exist or was last modified at or before the
	 * given revision.
	 */
	public static Compare notModifiedAfter(ByteString key, long revision) {
		return modifiedAt(key, revision + 1).toBuilder().setResult(Compare.CompareResult.LESS).build();
	}

	/** Requires that a key exists and has the given value. */
	public static Compare hasValue(ByteString key, ByteString value) {
		return Compare.newBuilder().setKey(key).setTarget(CompareTarget.VALUE).setValue(value).build();
	}

	/**
	 * Requires that a key is attached to the given lease. Pass 0 to require that the key
	 * has no lease or does not exist.
	 */
	public static Compare hasLease(ByteString key, long lease) {
		return Compare.newBuilder().setKey(key).setTarget(CompareTarget.LEASE).setLease(lease).build();
	}

	/** Reads one key in a transaction. */
	public static RequestOp getOp(ByteString key) {
		return op(range(key));
	}

	/** Sets a key in a transaction. The lease is 0 for none. */
	public static RequestOp putOp(ByteString key, ByteString value, long lease) {
		return op(put(key, value, lease));
	}

	/** Deletes one key in a transaction. */
	public static RequestOp deleteOp(ByteString key) {
		return op(delete(key));
	}

	/** Wraps a read as a transaction operation. */
	public static RequestOp op(RangeRequest request) {
		return RequestOp.newBuilder().setRequestRange(request).build();
	}

	/** Wraps a put as a transaction operation. */
	public static RequestOp op(PutRequest request) {
		return RequestOp.newBuilder().setRequestPut(request).build();
	}

	/** Wraps a deletion as a transaction operation. */
	public static RequestOp op(DeleteRangeRequest request) {
		return RequestOp.newBuilder().setRequestDeleteRange(request).build();
	}

	/** Wraps a transaction so that it can be nested in another transaction. */
	public static RequestOp op(TxnRequest request) {
		return RequestOp.newBuilder().setRequestTxn(request).build();
	}

}
