package dev.kvserver.api.internal;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;

/**
 * The keys of elections and locks, and requests for them. Each candidate has a key below
 * the name, and the one with the oldest key leads or holds the lock.
 */
public final class LockKeys {

	private LockKeys() {
	}

	/**
	 * The prefix of all keys of an election or a lock.
	 * @param name the name of the election or the lock
	 * @return the prefix, which ends in a slash
	 */
	public static ByteString prefix(ByteString name) {
		return name.concat(ByteString.copyFromUtf8("/"));
	}

	/**
	 * The key of one session: its lease in hexadecimal digits, as Go prints a number.
	 * @param prefix see {@link #prefix}
	 * @param lease the id of the lease
	 * @return the key
	 */
	public static ByteString key(ByteString prefix, long lease) {
		String digits = (lease < 0) ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
		return prefix.concat(ByteString.copyFromUtf8(digits));
	}

	/**
	 * The end of the range of all keys with a prefix: '0' follows the '/' it ends in.
	 * @param prefix see {@link #prefix}
	 * @return the exclusive end
	 */
	public static ByteString end(ByteString prefix) {
		return prefix.substring(0, prefix.size() - 1).concat(ByteString.copyFromUtf8("0"));
	}

	/**
	 * Reads the oldest key with a prefix, which is that of the leader or holder.
	 * @param prefix see {@link #prefix}
	 * @return the request
	 */
	public static RangeRequest oldest(ByteString prefix) {
		return RangeRequest.newBuilder()
			.setKey(prefix)
			.setRangeEnd(end(prefix))
			.setSortTarget(RangeRequest.SortTarget.CREATE)
			.setSortOrder(RangeRequest.SortOrder.ASCEND)
			.setLimit(1)
			.build();
	}

	/**
	 * Reads the newest keys that were created before a revision.
	 * @param prefix see {@link #prefix}
	 * @param createRevision the revision, above 0
	 * @param limit the maximum number of keys, above 0
	 * @return the request
	 */
	static RangeRequest newestBefore(ByteString prefix, long createRevision, int limit) {
		return RangeRequest.newBuilder()
			.setKey(prefix)
			.setRangeEnd(end(prefix))
			.setMaxCreateRevision(createRevision - 1)
			.setSortTarget(RangeRequest.SortTarget.CREATE)
			.setSortOrder(RangeRequest.SortOrder.DESCEND)
			.setLimit(limit)
			.build();
	}

	/**
	 * Compares the revision that created a key.
	 * @param key the key
	 * @param revision the revision, 0 if the key must not exist
	 * @return the comparison
	 */
	public static Compare createdAt(ByteString key, long revision) {
		return Compare.newBuilder()
			.setKey(key)
			.setTarget(Compare.CompareTarget.CREATE)
			.setResult(Compare.CompareResult.EQUAL)
			.setCreateRevision(revision)
			.build();
	}

	/**
	 * Requires that there is no key with a prefix.
	 * @param prefix see {@link #prefix}
	 * @return the comparison
	 */
	public static Compare none(ByteString prefix) {
		return createdAt(prefix, 0).toBuilder().setRangeEnd(end(prefix)).build();
	}

	/**
	 * Sets a key.
	 * @param key the key
	 * @param value the value
	 * @param lease the lease of the key
	 * @return the operation
	 */
	public static RequestOp put(ByteString key, ByteString value, long lease) {
		return RequestOp.newBuilder()
			.setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
			.build();
	}

	/**
	 * Reads within a transaction.
	 * @param request what to read
	 * @return the operation
	 */
	public static RequestOp get(RangeRequest request) {
		return RequestOp.newBuilder().setRequestRange(request).build();
	}

	/**
	 * Reads one key.
	 * @param key the key
	 * @return the request
	 */
	public static RangeRequest one(ByteString key) {
		return RangeRequest.newBuilder().setKey(key).build();
	}

	/**
	 * Deletes a key.
	 * @param key the key
	 * @return the operation
	 */
	public static RequestOp delete(ByteString key) {
		return RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)).build();
	}

}
