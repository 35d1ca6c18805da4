package dev.kvserver.server.internal.service.auth;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGetResponse;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;

/**
 * Reads users and roles. Administrators may read all of them, while other users may only
 * read themselves and their own roles.
 */
final class AuthReads {

	/** The permission of the role {@code root}, regardless of what was granted to it. */
	private static final Permission EVERYTHING = Permission.newBuilder()
		.setPermType(Permission.Type.READWRITE)
		.setRangeEnd(Keys.OPEN_END)
		.build();

	private AuthReads() {
	}

	static AuthUserGetResponse.Builder user(AuthState state, AuthInfo info, AuthUserGetRequest request) {
		if (!request.getName().equals(info.user())) {
			state.checkAdmin(info);
		}
		User user = state.user(request.getName());
		if (user == null) {
			throw EtcdError.USER_NOT_FOUND.exception();
		}
		return AuthUserGetResponse.newBuilder().addAllRoles(user.getRolesList());
	}

	static AuthRoleGetResponse.Builder role(AuthState state, AuthInfo info, AuthRoleGetRequest request) {
		User caller = state.user(info.user());
		if (caller == null || !caller.getRolesList().contains(request.getRole())) {
			state.checkAdmin(info);
		}
		Role role = state.role(request.getRole());
		if (role == null) {
			throw EtcdError.ROLE_NOT_FOUND.exception();
		}
		AuthRoleGetResponse.Builder response = AuthRoleGetResponse.newBuilder();
		return request.getRole().equals("root") ? response.addPerm(EVERYTHING)
				: response.addAllPerm(role.getKeyPermissionList());
	}

}
