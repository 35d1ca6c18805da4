package dev.kvserver.server.internal.service.auth;

import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.AuthDisableRequest;
import dev.kvserver.proto.etcdserverpb.AuthDisableResponse;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthEnableResponse;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleListRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleListResponse;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionResponse;
import dev.kvserver.proto.etcdserverpb.AuthStatusRequest;
import dev.kvserver.proto.etcdserverpb.AuthStatusResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGetResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserListResponse;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleResponse;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.auth.Passwords;
import io.grpc.stub.StreamObserver;

/**
 * {@code etcdserverpb.Auth}. Changes go through the log, and reads wait for the read
 * barrier. Passwords are hashed before they are written to the log.
 */
public final class AuthService extends AuthGrpc.AuthImplBase {

	private final Authorizer authorizer;

	private final Logins logins;

	private final Proposer proposer;

	private final ReadBarrier barrier;

	private final ResponseHeaders headers;

	private final LargeResponses large;

	/**
	 * Creates the service.
	 * @param authorizer checks permissions
	 * @param logins checks and hashes passwords
	 * @param proposer adds requests to the log
	 * @param barrier makes reads linearizable
	 * @param headers creates response headers
	 * @param large lets long lists wait for memory
	 */
	public AuthService(Authorizer authorizer, Logins logins, Proposer proposer, ReadBarrier barrier,
			ResponseHeaders headers, LargeResponses large) {
		this.authorizer = authorizer;
		this.logins = logins;
		this.proposer = proposer;
		this.barrier = barrier;
		this.headers = headers;
		this.large = large;
	}

	@Override
	public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthEnable(request), observer);
	}

	@Override
	public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthDisable(request), observer);
	}

	@Override
	public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> observer) {
		this.logins.authenticate(request, new UnaryCompletion<>(observer));
	}

	/** Requires no credentials, but rejects an invalid token. */
	@Override
	public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> observer) {
		read(observer, (info) -> {
			AuthState state = this.authorizer.state();
			return AuthStatusResponse.newBuilder()
				.setHeader(this.headers.current())
				.setEnabled(state.enabled())
				.setAuthRevision(state.revision())
				.build();
		});
	}

	@Override
	public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> observer) {
		if (request.getOptions().getNoPassword()) {
			propose(InternalRaftRequest.newBuilder().setAuthUserAdd(request.toBuilder().clearPassword()), observer);
			return;
		}
		hash(request.getPassword(), observer, (hash) -> InternalRaftRequest.newBuilder()
			.setAuthUserAdd(request.toBuilder().clearPassword().setHashedPassword(hash)));
	}

	@Override
	public void userChangePassword(AuthUserChangePasswordRequest request,
			StreamObserver<AuthUserChangePasswordResponse> observer) {
		if (request.getPassword().isEmpty()) {
			propose(InternalRaftRequest.newBuilder().setAuthUserChangePassword(request), observer);
			return;
		}
		hash(request.getPassword(), observer, (hash) -> InternalRaftRequest.newBuilder()
			.setAuthUserChangePassword(request.toBuilder().clearPassword().setHashedPassword(hash)));
	}

	@Override
	public void userDelete(AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthUserDelete(request), observer);
	}

	@Override
	public void userGrantRole(AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthUserGrantRole(request), observer);
	}

	@Override
	public void userRevokeRole(AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthUserRevokeRole(request), observer);
	}

	@Override
	public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> observer) {
		read(observer,
				(info) -> AuthReads.user(this.authorizer.state(), info, request)
					.setHeader(this.headers.current())
					.build());
	}

	@Override
	public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> observer) {
		read(observer, (info) -> {
			AuthState state = this.authorizer.state();
			state.checkAdmin(info);
			return AuthUserListResponse.newBuilder()
				.setHeader(this.headers.current())
				.addAllUsers(state.userNames())
				.build();
		});
	}

	@Override
	public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthRoleAdd(request), observer);
	}

	@Override
	public void roleDelete(AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthRoleDelete(request), observer);
	}

	@Override
	public void roleGrantPermission(AuthRoleGrantPermissionRequest request,
			StreamObserver<AuthRoleGrantPermissionResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthRoleGrantPermission(request), observer);
	}

	@Override
	public void roleRevokePermission(AuthRoleRevokePermissionRequest request,
			StreamObserver<AuthRoleRevokePermissionResponse> observer) {
		propose(InternalRaftRequest.newBuilder().setAuthRoleRevokePermission(request), observer);
	}

	@Override
	public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> observer) {
		read(observer,
				(info) -> AuthReads.role(this.authorizer.state(), info, request)
					.setHeader(this.headers.current())
					.build());
	}

	@Override
	public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> observer) {
		read(observer, (info) -> {
			AuthState state = this.authorizer.state();
			state.checkAdmin(info);
			return AuthRoleListResponse.newBuilder()
				.setHeader(this.headers.current())
				.addAllRoles(state.roleNames())
				.build();
		});
	}

	/** Checks the permission first, since hashing is expensive. */
	private <T extends Message> void hash(String password, StreamObserver<T> observer,
			Function<String, InternalRaftRequest.Builder> request) {
		UnaryCompletion<T> completion = new UnaryCompletion<>(observer);
		Credentials credentials = this.authorizer.ofCall();
		RequestStep.now(completion, () -> {
			Passwords.checkLength(password);
			this.authorizer.checkAdmin(credentials);
			this.logins.hash(password, completion,
					(hash) -> this.authorizer.propose(this.proposer, credentials, request.apply(hash), completion));
		});
	}

	private <T extends Message> void propose(InternalRaftRequest.Builder request, StreamObserver<T> observer) {
		UnaryCompletion<T> completion = new UnaryCompletion<>(observer);
		Credentials credentials = this.authorizer.ofCall();
		RequestStep.now(completion,
				() -> RequestStep.ifPermitted(this.barrier, completion, () -> this.authorizer.checkAdmin(credentials),
						(admin) -> this.authorizer.propose(this.proposer, credentials, request, completion)));
	}

	/**
	 * Reads the current state after the read barrier, and identifies the caller by that
	 * state.
	 */
	private <T extends Message> void read(StreamObserver<T> observer, Function<AuthInfo, Message> reader) {
		UnaryCompletion<T> completion = new UnaryCompletion<>(observer);
		Credentials credentials = this.authorizer.ofCall();
		this.barrier.await(RequestStep.afterLoggedRead(completion,
				() -> this.large.respond(completion, () -> reader.apply(this.authorizer.identify(credentials)))));
	}

}
