package dev.kvserver.server.internal.replication.log;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;

/**
 * The kinds of requests that are logged, with their names in etcd's metrics. Frequent
 * kinds are first, since the first match is used.
 */
public enum RequestKind {

	/** A put. */
	PUT("Put", InternalRaftRequest::hasPut),
	/** A transaction that may write. */
	TXN("Txn", InternalRaftRequest::hasTxn),
	/** A delete. */
	DELETE_RANGE("DeleteRange", InternalRaftRequest::hasDeleteRange),
	/** Granting a lease. */
	LEASE_GRANT("LeaseGrant", InternalRaftRequest::hasLeaseGrant),
	/** Revoking a lease, or revoking several expired leases in one entry. */
	LEASE_REVOKE("LeaseRevoke", (request) -> request.hasLeaseRevoke() || request.hasLeaseExpire()),
	/** The remaining time of leases. */
	LEASE_CHECKPOINT("LeaseCheckpoint", InternalRaftRequest::hasLeaseCheckpoint),
	/** A compaction. */
	COMPACTION("Compaction", InternalRaftRequest::hasCompaction),
	/** An alarm. */
	ALARM("Alarm", InternalRaftRequest::hasAlarm),
	/** A request for a token. */
	AUTHENTICATE("Authenticate", InternalRaftRequest::hasAuthenticate),
	/** Enabling authentication. */
	AUTH_ENABLE("AuthEnable", InternalRaftRequest::hasAuthEnable),
	/** Disabling authentication. */
	AUTH_DISABLE("AuthDisable", InternalRaftRequest::hasAuthDisable),
	/** Adding a user. */
	USER_ADD("AuthUserAdd", InternalRaftRequest::hasAuthUserAdd),
	/** Deleting a user. */
	USER_DELETE("AuthUserDelete", InternalRaftRequest::hasAuthUserDelete),
	/** Changing a password. */
	USER_CHANGE_PASSWORD("AuthUserChangePassword", InternalRaftRequest::hasAuthUserChangePassword),
	/** Granting a role to a user. */
	USER_GRANT_ROLE("AuthUserGrantRole", InternalRaftRequest::hasAuthUserGrantRole),
	/** Revoking a role from a user. */
	USER_REVOKE_ROLE("AuthUserRevokeRole", InternalRaftRequest::hasAuthUserRevokeRole),
	/** Adding a role. */
	ROLE_ADD("AuthRoleAdd", InternalRaftRequest::hasAuthRoleAdd),
	/** Deleting a role. */
	ROLE_DELETE("AuthRoleDelete", InternalRaftRequest::hasAuthRoleDelete),
	/** Granting a permission to a role. */
	ROLE_GRANT_PERMISSION("AuthRoleGrantPermission", InternalRaftRequest::hasAuthRoleGrantPermission),
	/** Revoking a permission from a role. */
	ROLE_REVOKE_PERMISSION("AuthRoleRevokePermission", InternalRaftRequest::hasAuthRoleRevokePermission),
	/** The version of the cluster. */
	CLUSTER_VERSION_SET("ClusterVersionSet", InternalRaftRequest::hasClusterVersionSet),
	/** The name and client URLs of a member. */
	CLUSTER_MEMBER_ATTR_SET("ClusterMemberAttrSet", InternalRaftRequest::hasClusterMemberAttrSet),
	/** A downgrade. */
	DOWNGRADE_INFO_SET("DowngradeInfoSet", InternalRaftRequest::hasDowngradeInfoSet),
	/** An entry that etcd lacks or does not count, such as a membership change. */
	OTHER("", (request) -> true);

	private static final RequestKind[] ALL = values();

	private final String text;

	@SuppressWarnings("ImmutableEnumChecker") // functions without state
	private final Predicate<InternalRaftRequest> fits;

	RequestKind(String text, Predicate<InternalRaftRequest> fits) {
		this.text = text;
		this.fits = fits;
	}

	public static RequestKind of(InternalRaftRequest request) {
		for (RequestKind kind : ALL) {
			if (kind.fits.test(request)) {
				return kind;
			}
		}
		throw new IllegalStateException("the last kind fits all requests");
	}

	/**
	 * Returns how many requests an entry represents.
	 * @param request the entry
	 * @return the number; above 1 only for expired leases
	 */
	public static int count(InternalRaftRequest request) {
		return request.hasLeaseExpire() ? Math.max(1, request.getLeaseExpire().getIDsCount()) : 1;
	}

	/**
	 * Whether this kind of request can come only from a client. The server itself also
	 * compacts, raises alarms, lets leases expire, and stores its members and its
	 * declared users.
	 * @param request the entry
	 * @return {@code false} if the server itself may have issued the request
	 */
	public static boolean isClientRequest(InternalRaftRequest request) {
		return request.hasPut() || request.hasTxn() || request.hasDeleteRange() || request.hasLeaseGrant()
				|| request.hasLeaseRevoke() || request.hasAuthenticate();
	}

	/**
	 * The position of this kind's name in {@link #names()}.
	 * @return the number, from 0
	 */
	@SuppressWarnings("EnumOrdinal") // never stored
	public int number() {
		return ordinal();
	}

	public boolean isCounted() {
		return this != OTHER;
	}

	/** Etcd's names, in the order of the kinds. */
	public static List<String> names() {
		return Stream.of(ALL).map((kind) -> kind.text).toList();
	}

}
