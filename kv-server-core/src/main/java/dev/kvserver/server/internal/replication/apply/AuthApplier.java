package dev.kvserver.server.internal.replication.apply;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RequestHeader;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.lease.Lessor;

/**
 * Checks the permissions of requests when they are applied, since users and roles can
 * have changed after the request was proposed. Apply thread only. Corresponds to etcd's
 * {@code apply/auth.go}.
 */
final class AuthApplier implements Applier {

	private final AuthStore auth;

	private final Lessor lessor;

	private final Applier next;

	AuthApplier(AuthStore auth, Lessor lessor, Applier next) {
		this.auth = auth;
		this.lessor = lessor;
		this.next = next;
	}

	@Override
	public Message.@Nullable Builder apply(InternalRaftRequest request, ResponseBuilder reply) {
		AuthState state = this.auth.current();
		if (state.enabled()) {
			check(request, state, caller(request));
		}
		return this.next.apply(request, reply);
	}

	private static AuthInfo caller(InternalRaftRequest request) {
		if (!request.hasHeader()) {
			return AuthInfo.ANONYMOUS;
		}
		RequestHeader header = request.getHeader();
		return new AuthInfo(header.getUsername(), header.getAuthRevision());
	}

	private void check(InternalRaftRequest request, AuthState state, AuthInfo caller) {
		if (request.hasPut() || request.hasTxn() || request.hasDeleteRange() || request.hasLeaseRevoke()) {
			Effect.of(request).check(state, caller, this.lessor::attachedKeys);
		}
		else if (!isServerRequest(request) && !isAuthorizedByService(request)) {
			state.checkAdmin(caller);
		}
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
