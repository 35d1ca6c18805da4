package dev.kvserver.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthDisableRequest;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleListRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthStatusRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Users and roles that the options of a single server declare. */
class DeclaredUsersTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final String OK = "OK";

	private static final String DENIED = "etcdserver: permission denied";

	private static final String ANONYMOUS = "etcdserver: user name is empty";

	private static final String FAILED = "etcdserver: authentication failed, invalid user ID or password";

	private static final String REFUSED = "etcdserver: invalid auth management";

	private static final AuthDeclaration ROOT = AuthDeclaration.ENABLED.withUser("root", user("root"));

	private static final AuthDeclaration APP = ROOT
		.withRole("app", new DeclaredRole(Set.of("app/", "shared/"), Set.of("app/", "inbox/")))
		.withUser("app", user("app", "app"));

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private @Nullable AuthServer running;

	@AfterEach
	void stop() {
		if (this.running != null) {
			this.running.close();
			this.running = null;
		}
	}

	@Test
	void firstCallNeedsAUserAndItsPrefixes() {
		AuthServer server = start(
				APP.withRole("all", new DeclaredRole(Set.of("*"), Set.of())).withUser("reader", user("reader", "all")));
		assertThat(put(server.anonymous(), "app/a")).isEqualTo(ANONYMOUS);
		Channel app = server.login("app");
		List<String> keys = List.of("app/a", "shared/a", "inbox/a", "app0");
		assertThat(keys).map((key) -> get(app, key)).containsExactly(OK, OK, DENIED, DENIED);
		assertThat(keys).map((key) -> put(app, key)).containsExactly(OK, DENIED, OK, DENIED);
		assertThat(get(server.login("reader"), "any")).isEqualTo(OK);
		assertThat(put(server.login("reader"), "any")).isEqualTo(DENIED);
		assertThat(put(server.login("root"), "any")).isEqualTo(OK);
		server.server().store().put("own", ByteString.EMPTY, TIMEOUT);
	}

	@Test
	void unchangedDeclarationWritesNothing() {
		long revision = authRevision(start(APP));
		assertThat(authRevision(start(APP))).isEqualTo(revision);
	}

	@Test
	void changesTakeEffectAndOtherUsersStay() {
		AuthServer first = start(
				APP.withRole("old", new DeclaredRole(Set.of("old/"), Set.of())).withUser("old", user("old", "old")));
		add(first.login("root"), "manual");
		AuthServer server = start(ROOT.withRole("app", new DeclaredRole(Set.of("inbox/"), Set.of("shared/")))
			.withUser("app", user("changed", "app")));
		assertThat(login(server, "app", "app")).isEqualTo(FAILED);
		Channel app = server.with(server.token("app", "changed"));
		List<String> keys = List.of("app/a", "shared/a", "inbox/a");
		assertThat(keys).map((key) -> get(app, key)).containsExactly(DENIED, DENIED, OK);
		assertThat(keys).map((key) -> put(app, key)).containsExactly(DENIED, OK, DENIED);
		AuthGrpc.AuthBlockingStub root = AuthGrpc.newBlockingStub(server.login("root"));
		assertThat(root.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()).containsExactly("app",
				"manual", "root");
		assertThat(root.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()).containsExactly("app",
				"root");
		// The name no longer belongs to the declaration.
		add(server.login("root"), "old");
		assertThat(login(start(ROOT), "old", "old")).isEqualTo(OK);
	}

	@Test
	void usersChangeBetweenNoPasswordAHashAndAPassword() {
		AuthServer none = start(AuthDeclaration.ENABLED.withUser("app", DeclaredUser.NO_PASSWORD));
		assertThat(login(none, "root", "")).isEqualTo(FAILED);
		assertThat(login(none, "app", "app")).contains("no password user");
		String hash = BCrypt.with(BCrypt.Version.VERSION_2Y).hashToString(4, "hashed".toCharArray());
		AuthServer hashed = start(ROOT.withUser("app", new DeclaredUser(null, hash, Set.of())));
		assertThat(login(hashed, "root", "root")).isEqualTo(OK);
		assertThat(login(hashed, "app", "hashed")).isEqualTo(OK);
		assertThat(login(start(ROOT.withUser("app", DeclaredUser.NO_PASSWORD)), "app", "hashed")).isEqualTo(FAILED);
	}

	@Test
	void existingUsersAndRolesWithDeclaredNamesAreTakenOver() {
		AuthServer open = start(null);
		open.addUser("app");
		open.grant("app", Permission.Type.READWRITE, "app/", "z");
		open.grant("app", Permission.Type.READ, "app/", "app0");
		AuthGrpc.newBlockingStub(open.anonymous())
			.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("app").setRole("root").build());
		open.enable();
		AuthServer server = start(APP.withUser("app", user("declared", "app")));
		Channel app = server.with(server.token("app", "declared"));
		assertThat(put(app, "app/a")).isEqualTo(OK);
		assertThat(put(app, "other")).isEqualTo(DENIED);
	}

	@Test
	void clientsCannotChangeWhatIsDeclared() {
		AuthServer server = start(APP);
		Channel root = server.login("root");
		long revision = authRevision(server);
		assertThat(List.of(disable(root), changePassword(root),
				call(root, AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName("app").build()),
				call(root, AuthGrpc.getUserGrantRoleMethod(),
						AuthUserGrantRoleRequest.newBuilder().setUser("app").setRole("root").build()),
				call(root, AuthGrpc.getUserRevokeRoleMethod(),
						AuthUserRevokeRoleRequest.newBuilder().setName("app").setRole("app").build()),
				call(root, AuthGrpc.getRoleDeleteMethod(), AuthRoleDeleteRequest.newBuilder().setRole("app").build()),
				call(root, AuthGrpc.getRoleGrantPermissionMethod(),
						AuthRoleGrantPermissionRequest.newBuilder().setName("app").build()),
				call(root, AuthGrpc.getRoleRevokePermissionMethod(),
						AuthRoleRevokePermissionRequest.newBuilder().setRole("root").build())))
			.containsOnly(REFUSED);
		assertThat(disable(server.login("app"))).isEqualTo(DENIED);
		assertThat(disable(server.anonymous())).isEqualTo(ANONYMOUS);
		assertThat(authRevision(server)).isEqualTo(revision);
	}

	@Test
	void withoutADeclarationUsersStayAndClientsManageThem() {
		start(APP);
		AuthServer server = start(null);
		assertThat(put(server.anonymous(), "app/a")).isEqualTo(ANONYMOUS);
		assertThat(changePassword(server.login("root"))).isEqualTo(OK);
		assertThat(disable(server.login("root"))).isEqualTo(OK);
		AuthServer again = start(APP);
		assertThat(put(again.anonymous(), "app/a")).isEqualTo(ANONYMOUS);
		assertThat(login(again, "app", "app")).isEqualTo(OK);
	}

	@Test
	void onlyDeclaredAuthIsDisabled() {
		start(APP);
		AuthServer server = start(AuthDeclaration.DISABLED);
		assertThat(put(server.anonymous(), "any")).isEqualTo(OK);
		AuthGrpc.newBlockingStub(server.anonymous()).authEnable(AuthEnableRequest.getDefaultInstance());
		assertThat(put(start(AuthDeclaration.DISABLED).anonymous(), "any")).isEqualTo(ANONYMOUS);
	}

	@Test
	@Tag("integration")
	void snapshotHasNoPasswordAndFollowsTheDeclarationOfItsRestore() throws IOException {
		Path file = this.directory.resolve("snapshot.db");
		AuthServer server = start(APP.withUser("old", user("plain-secret")));
		server.server().saveSnapshot(file);
		assertThat(Files.readString(file, StandardCharsets.ISO_8859_1) + server.server().options())
			.doesNotContain("plain-secret");
		stop();
		this.running = AuthServer.open(options(APP.withUser("app", user("changed"))).store(StoreOptions.builder()
			.dataDirectory(this.directory.resolve("restored"))
			.restore(RestoreOptions.of(file))
			.build()).build());
		assertThat(login(this.running, "old", "plain-secret")).isEqualTo(FAILED);
		assertThat(login(this.running, "app", "changed")).isEqualTo(OK);
	}

	private AuthServer start(@Nullable AuthDeclaration declaration) {
		stop();
		this.running = AuthServer.open(options(declaration).dataDirectory(this.directory.resolve("data")).build());
		return this.running;
	}

	private static KvServerOptions.Builder options(@Nullable AuthDeclaration declaration) {
		return KvServerOptions.builder()
			.port(Loopback.PORT)
			.auth(AuthOptions.builder().bcryptCost(4).declaration(declaration).build());
	}

	private static DeclaredUser user(String password, String... roles) {
		return new DeclaredUser(password, null, Set.of(roles));
	}

	private static long authRevision(AuthServer server) {
		return AuthGrpc.newBlockingStub(server.anonymous())
			.authStatus(AuthStatusRequest.getDefaultInstance())
			.getAuthRevision();
	}

	private static void add(Channel root, String name) {
		AuthGrpc.newBlockingStub(root).userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
	}

	private static String login(AuthServer server, String name, String password) {
		return call(server.anonymous(), AuthGrpc.getAuthenticateMethod(),
				AuthenticateRequest.newBuilder().setName(name).setPassword(password).build());
	}

	private static String disable(Channel caller) {
		return call(caller, AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
	}

	private static String changePassword(Channel caller) {
		return call(caller, AuthGrpc.getUserChangePasswordMethod(),
				AuthUserChangePasswordRequest.newBuilder().setName("app").setPassword("manual").build());
	}

	private static String get(Channel caller, String key) {
		return call(caller, KVGrpc.getRangeMethod(),
				RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
	}

	private static String put(Channel caller, String key) {
		return call(caller, KVGrpc.getPutMethod(),
				PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
	}

	private static <Q extends Message> String call(Channel caller, MethodDescriptor<Q, ?> method, Q request) {
		Status status = AuthServer.call(caller, method, request);
		return status.isOk() ? OK : String.valueOf(status.getDescription());
	}

}
