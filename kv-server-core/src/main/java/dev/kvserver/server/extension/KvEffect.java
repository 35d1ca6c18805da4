package dev.kvserver.server.extension;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

/**
 * What a request of a client can do, whatever its method. A lock, an election or a
 * request of the v2 API reads, puts and deletes keys like any other request, and the
 * revocation of a lease deletes its keys. Both branches of a transaction count, as they
 * do for etcd's roles.
 * <p>
 * The user and the keys of a lease are looked up when they are first needed. That can
 * block, and throw a {@link dev.kvserver.api.KvException} for an invalid token or a
 * missing leader, which then ends the call. Not thread-safe.
 */
public interface KvEffect {

	/**
	 * Returns the user of the server who makes the request.
	 * @return the name; empty without a login, and while authentication is disabled
	 */
	String user();

	/**
	 * Returns the gRPC method.
	 * @return its full name, such as {@code etcdserverpb.KV/Put}
	 */
	String method();

	/**
	 * Returns the keys to which the request can apply an operation. If a lease has more
	 * than 1,000 keys, or more than 128 KB of their names, they are one range from the
	 * first to the last.
	 * @param operation the operation
	 * @return the ranges in the order of the request, empty for none; they can overlap
	 */
	List<KvKeyRange> ranges(Operation operation);

	/**
	 * Returns the cost of the request as etcd counts it for the quota: its keys and
	 * values, 256 bytes for each put and 64 for a lease. A value that a put keeps with
	 * {@code ignore_value} is not part of the request, and only the quota counts it.
	 * @return bytes, 0 if the request stores nothing
	 */
	long storedBytes();

	/**
	 * Whether the request creates a lease.
	 * @return also {@code true} for a lock or an election that is given no lease
	 */
	boolean grantsLease();

	/**
	 * Whether the request changes nothing, except that it may renew a lease.
	 * @return {@code false} if it can change keys, leases, users or the cluster
	 */
	boolean isReadOnly();

	/**
	 * Whether the request concerns the whole server: it reads or changes users and roles,
	 * changes members or alarms, or compacts, defragments, hashes or saves the store.
	 * @return {@code false} for keys and leases, the status and the list of members
	 */
	boolean isAdministrative();

	/**
	 * Whether the request can read a key with a prefix.
	 * @param prefix the prefix in UTF-8, empty for all keys
	 * @return also {@code true} for a range that contains other keys, too
	 */
	default boolean reads(String prefix) {
		return overlaps(prefix, Operation.READ);
	}

	/**
	 * Whether the request can put or delete a key with a prefix, or use its lease.
	 * @param prefix the prefix in UTF-8, empty for all keys
	 * @return also {@code true} for a range that contains other keys, too
	 */
	default boolean writes(String prefix) {
		return overlaps(prefix, Operation.PUT, Operation.DELETE, Operation.ATTACH, Operation.USE_LEASE);
	}

	private boolean overlaps(String prefix, Operation... operations) {
		ByteString bytes = ByteString.copyFromUtf8(prefix);
		return ranges(Stream.of(operations)).anyMatch((range) -> range.overlaps(bytes));
	}

	/**
	 * Whether the request is not {@linkplain #isAdministrative() administrative}, and
	 * each of its ranges is within one of these prefixes.
	 * @param prefixes the prefixes in UTF-8
	 * @return also {@code true} for a request without keys, such as for a new lease
	 */
	default boolean isWithin(String... prefixes) {
		List<ByteString> allowed = Stream.of(prefixes).map(ByteString::copyFromUtf8).toList();
		return !isAdministrative() && ranges(Stream.of(Operation.values()))
			.allMatch((range) -> allowed.stream().anyMatch(range::isWithin));
	}

	private Stream<KvKeyRange> ranges(Stream<Operation> operations) {
		return operations.flatMap((operation) -> ranges(operation).stream());
	}

	/** What a request does with a key. */
	enum Operation {

		/**
		 * Reveals the key, its value or its revisions, also by a comparison or a watch.
		 */
		READ,

		/** Creates or changes the key. */
		PUT,

		/** Deletes the key. */
		DELETE,

		/**
		 * Attaches the key to a lease, whose end deletes it. A directory of the v2 API
		 * with a time to live does that to all keys below it.
		 */
		ATTACH,

		/**
		 * Renews the lease of the key, or attaches another key to that lease. The latter
		 * affects this key, since renewing a lease requires access to all of its keys.
		 */
		USE_LEASE

	}

}
