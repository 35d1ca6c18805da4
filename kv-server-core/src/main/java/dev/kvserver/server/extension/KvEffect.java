package dev.kvserver.server.extension;

import java.util.List;

import com.google.protobuf.ByteString;

/**
 * Describes what a client request can do, regardless of its method. Lock requests,
 * election requests and v2 API requests are described by the keys that they read, put and
 * delete, like any other request. Revoking a lease counts as deleting the lease's keys.
 * The effect of a transaction includes both of its branches, as in etcd's permission
 * checks.
 * <p>
 * The calling user and the keys attached to a lease are looked up when they are first
 * needed. The lookup can block, but never on a thread of the server. If the token is
 * invalid or there is no leader, the lookup throws a
 * {@link dev.kvserver.api.KvException}, which fails the call. Not thread-safe.
 */
public interface KvEffect {

	/**
	 * Returns the etcd user who is making the request.
	 * @return the name; empty if the caller is not logged in or authentication is
	 * disabled
	 */
	String user();

	/**
	 * Returns the name under which the application has authenticated the caller. It is
	 * the name of Spring Security's principal, or the one that an interceptor has passed
	 * to {@code KvInterceptors.auditPrincipal}. Unlike the {@link #user()}, a principal
	 * need not exist in the store. Does not block.
	 * @return the name; empty for an anonymous caller
	 */
	default String principal() {
		return "";
	}

	/**
	 * Returns the gRPC method.
	 * @return its full name, such as {@code etcdserverpb.KV/Put}
	 */
	String method();

	/**
	 * Returns the keys to which the request can apply an operation. If a lease has more
	 * than 1,000 keys, or its key names total more than 128 KB, the keys are reported as
	 * a single range from the first key to the last.
	 * @param operation the operation
	 * @return the ranges in the order of the request, empty for none; they can overlap
	 */
	List<KvKeyRange> ranges(Operation operation);

	/**
	 * Whether the request creates a lease.
	 * @return {@code true} for a lease grant, and for a lock or election request that
	 * specifies no lease
	 */
	boolean grantsLease();

	/**
	 * Whether the request changes nothing. Renewing a lease does not count as a change.
	 * @return {@code false} if it can change keys, leases, users or the cluster
	 */
	boolean isReadOnly();

	/**
	 * Whether the request concerns the whole server: it reads or changes users and roles,
	 * changes members or alarms, or compacts, defragments, hashes or saves the store.
	 * @return {@code false} for requests that access keys or leases, read the status or
	 * list the members
	 */
	boolean isAdministrative();

	/**
	 * Whether the request can read a key that has the given prefix.
	 * @param prefix the prefix in UTF-8, empty for all keys
	 * @return {@code true} even if the request's range also contains keys without the
	 * prefix
	 */
	default boolean reads(String prefix) {
		return overlaps(ByteString.copyFromUtf8(prefix), Operation.READ);
	}

	/**
	 * Whether the request can put or delete a key that has the given prefix, or use the
	 * lease of such a key.
	 * @param prefix the prefix in UTF-8, empty for all keys
	 * @return {@code true} even if the request's range also contains keys without the
	 * prefix
	 */
	default boolean writes(String prefix) {
		return overlaps(ByteString.copyFromUtf8(prefix), Operation.PUT, Operation.DELETE, Operation.ATTACH,
				Operation.USE_LEASE);
	}

	private boolean overlaps(ByteString prefix, Operation... operations) {
		for (Operation operation : operations) {
			for (KvKeyRange range : ranges(operation)) {
				if (range.overlaps(prefix)) {
					return true;
				}
			}
		}
		return false;
	}

	/**
	 * Whether the request is not {@linkplain #isAdministrative() administrative}, and
	 * each of its ranges is within one of these prefixes.
	 * @param prefixes the prefixes in UTF-8
	 * @return {@code true} if both conditions hold, even for a request without keys, such
	 * as a lease grant
	 */
	default boolean isWithin(String... prefixes) {
		if (isAdministrative()) {
			return false;
		}
		for (Operation operation : Operation.values()) {
			for (KvKeyRange range : ranges(operation)) {
				if (!isWithinAny(range, prefixes)) {
					return false;
				}
			}
		}
		return true;
	}

	private static boolean isWithinAny(KvKeyRange range, String... prefixes) {
		for (String prefix : prefixes) {
			if (range.isWithin(ByteString.copyFromUtf8(prefix))) {
				return true;
			}
		}
		return false;
	}

	/** What a request does with a key. */
	enum Operation {

		/**
		 * Reads the key, its value or its revisions. This includes comparisons and
		 * watches.
		 */
		READ,

		/** Creates or changes the key. */
		PUT,

		/** Deletes the key. */
		DELETE,

		/**
		 * Attaches the key to a lease, so that the key is deleted when the lease expires
		 * or is revoked. In the v2 API, a time to live on a directory has this effect on
		 * all keys below the directory.
		 */
		ATTACH,

		/**
		 * Renews the lease of the key, or attaches another key to that lease. Attaching
		 * another key affects this key, since a caller can renew a lease only if the
		 * caller has access to all of the lease's keys.
		 */
		USE_LEASE

	}

}
