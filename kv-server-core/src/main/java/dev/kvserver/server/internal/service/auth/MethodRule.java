package dev.kvserver.server.internal.service.auth;

import java.util.HashMap;
import java.util.Map;

/**
 * The permission that a method requires while auth is enabled (etcd-contract section
 * 2.13). A rule is found by the method that gRPC has resolved, never by the path of the
 * request. Methods without a rule are rejected.
 */
enum MethodRule {

	/** Requires no credentials. */
	ANYONE,
	/** Requires an authenticated user. */
	USER,
	/** Requires the role {@code root}. */
	ADMIN,
	/** Requires an authenticated user to read, and the role {@code root} to change. */
	USER_TO_GET,
	/** Depends on the request: checked by the service or when the request is applied. */
	PER_REQUEST,
	/** Has no rule and is rejected. */
	NONE;

	private static final Map<String, MethodRule> RULES = new HashMap<>();

	static {
		rules("etcdserverpb.KV", PER_REQUEST, "Range", "RangeStream", "Put", "DeleteRange", "Txn");
		rules("etcdserverpb.KV", ADMIN, "Compact");
		rules("etcdserverpb.Watch", PER_REQUEST, "Watch");
		rules("etcdserverpb.Lease", USER, "LeaseGrant", "LeaseRevoke", "LeaseTimeToLive", "LeaseLeases");
		rules("etcdserverpb.Lease", PER_REQUEST, "LeaseKeepAlive");
		rules("etcdserverpb.Cluster", USER, "MemberList");
		rules("etcdserverpb.Cluster", ADMIN, "MemberRemove", "MemberUpdate", "MemberPromote");
		rules("etcdserverpb.Cluster", PER_REQUEST, "MemberAdd");
		rules("etcdserverpb.Maintenance", USER, "Status");
		rules("etcdserverpb.Maintenance", ADMIN, "Defragment", "Hash", "HashKV", "Snapshot", "MoveLeader", "Downgrade");
		rules("etcdserverpb.Maintenance", USER_TO_GET, "Alarm");
		rules("etcdserverpb.Auth", ANYONE, "Authenticate");
		rules("etcdserverpb.Auth", PER_REQUEST, "AuthStatus", "AuthEnable", "AuthDisable", "UserAdd", "UserGet",
				"UserList", "UserDelete", "UserChangePassword", "UserGrantRole", "UserRevokeRole", "RoleAdd", "RoleGet",
				"RoleList", "RoleDelete", "RoleGrantPermission", "RoleRevokePermission");
		rules("v3electionpb.Election", PER_REQUEST, "Campaign", "Proclaim", "Leader", "Observe", "Resign");
		rules("v3lockpb.Lock", PER_REQUEST, "Lock", "Unlock");
		rules("inspectpb.Inspect", USER, "Overview", "Children", "Search", "History", "Difference", "Leases", "Queues");
		rules("inspectpb.Inspect", ADMIN, "Load", "BackUp");
		rules("replicapb.Callers", USER, "Identify");
		rules("replicapb.Leases", ADMIN, "Keys");
		rules("grpc.health.v1.Health", ANYONE, "Check", "List", "Watch");
		rules("grpc.reflection.v1.ServerReflection", ANYONE, "ServerReflectionInfo");
		rules("grpc.reflection.v1alpha.ServerReflection", ANYONE, "ServerReflectionInfo");
	}

	private static void rules(String service, MethodRule rule, String... methods) {
		for (String method : methods) {
			RULES.put(service + "/" + method, rule);
		}
	}

	/** Whether nothing else checks the permission. */
	boolean isSolePermissionCheck() {
		return this == USER || this == ADMIN || this == USER_TO_GET;
	}

	/** Whether the interceptor may have to reject a call. */
	boolean isCheckedByInterceptor() {
		return this != ANYONE && this != PER_REQUEST;
	}

	/** The rule of a method, by its full name without a leading slash. */
	static MethodRule of(String fullMethodName) {
		return RULES.getOrDefault(fullMethodName, NONE);
	}

}
