package dev.kvserver.server.internal.replication.apply;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RequestHeader;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.lease.Lessor;

/**
 * Checks the permissions of requests when they are applied, since users and roles can
 * have changed after the request was proposed. Apply thread only. Corresponds to etcd's
 * {@code apply/auth.go}.
 */
final class EntryPermissions {

	private EntryPermissions() {
	}

	/** Rejects a request that its caller may not make. */
	static void check(InternalRaftRequest request, AuthState state, Lessor lessor) {
		if (!state.enabled()) {
			return;
		}
		if (request.hasPut() || request.hasTxn() || request.hasDeleteRange() || request.hasLeaseRevoke()) {
			Effect.of(request).check(state, caller(request), lessor::attachedKeys);
		}
		else if (!isServerRequest(request) && !isAuthorizedByService(request)) {
			state.checkAdmin(caller(request));
		}
	}

	private static AuthInfo caller(InternalRaftRequest request) {
		if (!request.hasHeader()) {
			return AuthInfo.ANONYMOUS;
		}
		RequestHeader header = request.getHeader();
		return new AuthInfo(header.getUsername(), header.getAuthRevision());
	}

	/** Whether only the server itself can propose this kind of request. */
	private static boolean isServerRequest(InternalRaftRequest request) {
		return request.hasLeaseExpire() || request.hasLeaseCheckpoint() || request.hasAuthenticate()
				|| request.hasClusterVersionSet() || request.hasClusterMemberAttrSet() || request.hasDowngradeInfoSet()
				|| request.hasRecovery() || request.getFormatLevel() != 0 || request.hasNotedBuild()
				|| request.getNoOp();
	}

	/** Whether the service has checked all permissions before it proposed the request. */
	private static boolean isAuthorizedByService(InternalRaftRequest request) {
		return request.hasLeaseGrant() || request.hasCompaction() || request.hasAlarm() || request.hasMemberAdd()
				|| request.hasMemberRemove() || request.hasMemberUpdate() || request.hasMemberPromote()
				|| request.hasLeaseRenew();
	}

}
