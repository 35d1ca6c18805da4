package dev.kvserver.server.internal.store.storage;

/**
 * The named parts of the store. Their names and contents match etcd's buckets, so that a
 * store can be converted to and from etcd's format.
 */
public enum Bucket {

	/** Revision key to encoded {@code mvccpb.KeyValue}. */
	KEY,
	/** Applied index, term, compaction marks, format version, ids. */
	META,
	/** Lease id (8 bytes big-endian) to encoded {@code leasepb.Lease}. */
	LEASE,
	/** Encoded {@code AlarmMember} to an empty value. */
	ALARM,
	/**
	 * Whether authentication is on, the auth revision, and notes about declared users.
	 */
	AUTH,
	/** User name to encoded {@code authpb.User}. */
	AUTH_USERS,
	/** Role name to encoded {@code authpb.Role}. */
	AUTH_ROLES,
	/** Member id to the member, or to an empty value after its removal. */
	MEMBERS

}
