package dev.kvserver.server.internal.replication.apply;

import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.AuthDisableResponse;
import dev.kvserver.proto.etcdserverpb.AuthEnableResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserAddResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleResponse;
import dev.kvserver.proto.etcdserverpb.AuthenticateResponse;
import dev.kvserver.proto.etcdserverpb.EmptyResponse;
import dev.kvserver.proto.etcdserverpb.InternalAuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.jspecify.annotations.Nullable;

/**
 * Applies changes to users and roles. Apply thread only.
 */
final class AuthRequests {

	private final MvccStore store;

	private final AuthStore auth;

	AuthRequests(MvccStore store, AuthStore auth) {
		this.store = store;
		this.auth = auth;
	}

	/**
	 * Applies the request of the entry with the given index. Returns null if it does not
	 * concern users or roles.
	 */
	Message.@Nullable Builder apply(InternalRaftRequest request, long index) {
		WriteBatch batch = this.store.batch();
		if (request.hasAuthenticate()) {
			return login(request.getAuthenticate(), index);
		}
		if (request.hasAuthEnable()) {
			this.auth.enable(batch);
			return withHeader(AuthEnableResponse.newBuilder());
		}
		if (request.hasAuthDisable()) {
			this.auth.disable(batch);
			return withHeader(AuthDisableResponse.newBuilder());
		}
		if (request.hasDeclarationNote()) {
			this.auth.note(request.getDeclarationNote(), batch);
			return EmptyResponse.newBuilder();
		}
		Message.Builder userResponse = applyToUser(request, batch);
		return (userResponse != null) ? userResponse : applyToRole(request, batch);
	}

	private Message.Builder login(InternalAuthenticateRequest request, long index) {
		String token = this.auth.login(request.getName(), request.getSimpleToken(), index);
		return withHeader(AuthenticateResponse.newBuilder().setToken(token));
	}

	private Message.@Nullable Builder applyToUser(InternalRaftRequest request, WriteBatch batch) {
		if (request.hasAuthUserAdd()) {
			this.auth.addUser(request.getAuthUserAdd(), batch);
			return withHeader(AuthUserAddResponse.newBuilder());
		}
		if (request.hasAuthUserDelete()) {
			this.auth.deleteUser(request.getAuthUserDelete().getName(), batch);
			return withHeader(AuthUserDeleteResponse.newBuilder());
		}
		if (request.hasAuthUserChangePassword()) {
			this.auth.changePassword(request.getAuthUserChangePassword(), batch);
			return withHeader(AuthUserChangePasswordResponse.newBuilder());
		}
		if (request.hasAuthUserGrantRole()) {
			AuthUserGrantRoleRequest grant = request.getAuthUserGrantRole();
			this.auth.grantRole(grant.getUser(), grant.getRole(), batch);
			return withHeader(AuthUserGrantRoleResponse.newBuilder());
		}
		if (request.hasAuthUserRevokeRole()) {
			AuthUserRevokeRoleRequest revoke = request.getAuthUserRevokeRole();
			this.auth.revokeRole(revoke.getName(), revoke.getRole(), batch);
			return withHeader(AuthUserRevokeRoleResponse.newBuilder());
		}
		return null;
	}

	private Message.@Nullable Builder applyToRole(InternalRaftRequest request, WriteBatch batch) {
		if (request.hasAuthRoleAdd()) {
			this.auth.addRole(request.getAuthRoleAdd().getName(), batch);
			return withHeader(AuthRoleAddResponse.newBuilder());
		}
		if (request.hasAuthRoleDelete()) {
			this.auth.deleteRole(request.getAuthRoleDelete().getRole(), batch);
			return withHeader(AuthRoleDeleteResponse.newBuilder());
		}
		if (request.hasAuthRoleGrantPermission()) {
			this.auth.grantPermission(request.getAuthRoleGrantPermission(), batch);
			return withHeader(AuthRoleGrantPermissionResponse.newBuilder());
		}
		if (request.hasAuthRoleRevokePermission()) {
			this.auth.revokePermission(request.getAuthRoleRevokePermission(), batch);
			return withHeader(AuthRoleRevokePermissionResponse.newBuilder());
		}
		return null;
	}

	private Message.Builder withHeader(Message.Builder response) {
		return AppliedHeaders.withRevision(response, this.store.revision());
	}

}
