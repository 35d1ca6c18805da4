package dev.kvserver.api.internal;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;

/**
 * Builds the keys and requests for elections and locks. Each candidate has a key that is
 * prefixed with the election or lock name. The candidate with the oldest key is the
 * leader or the lock holder.
 */
public final class LockKeys {

	private LockKeys() {
	}

	/**
	 * The prefix shared by all keys that belong to an election or a lock.
	 * @param name the name of the election or the lock
	 * @return the prefix, which ends in a slash
	 */
	public static ByteString prefix(ByteString name) {
		return name.concat(ByteString.copyFromUtf8("/"));
	}

	/**
	 * The key of one session: the prefix followed by the lease id in hexadecimal,
	 * formatted as in Go.
	 * @param prefix see {@link #prefix}
	 * @param lease the id of the lease
	 * @return the key
	 */
	public static ByteString key(ByteString prefix, long lease) {
		String digits = (lease < 0) ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
		return prefix.concat(ByteString.copyFromUtf8(digits));
	}

	/**
	 * Reads the oldest key with a prefix. That key belongs to the leader or the lock
	 * holder.
	 * @param prefix see {@link #prefix}
	 * @return the request
	 */
	public static RangeRequest oldest(ByteString prefix) {
		return Requests.prefix(prefix)
			.setSortTarget(RangeRequest.SortTarget.CREATE)
			.setSortOrder(RangeRequest.SortOrder.ASCEND)
			.setLimit(1)
			.build();
	}

	/**
	 * Reads the newest keys that were created before a revision. Their values are not
	 * read.
	 * @param prefix see {@link #prefix}
	 * @param createRevision the revision, above 0
	 * @param limit the maximum number of keys, above 0
	 * @return the request
	 */
	static RangeRequest newestBefore(ByteString prefix, long createRevision, int limit) {
		return Requests.prefix(prefix)
			.setMaxCreateRevision(createRevision - 1)
			.setSortTarget(RangeRequest.SortTarget.CREATE)
			.setSortOrder(RangeRequest.SortOrder.DESCEND)
			.setLimit(limit)
			.setKeysOnly(true)
			.build();
	}

	/**
	 * Requires that there is no key with a prefix.
	 * @param prefix see {@link #prefix}
	 * @return the comparison
	 */
	public static Compare none(ByteString prefix) {
		return Requests.createdAt(prefix, 0).toBuilder().setRangeEnd(Keys.prefixEnd(prefix)).build();
	}

}
