package dev.kvserver.server;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.authpb.UserAddOptions;
import dev.kvserver.proto.etcdserverpb.AuthDisableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleListRequest;
import dev.kvserver.proto.etcdserverpb.AuthStatusRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGetRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Logins, tokens and the Auth service, over real gRPC. */
class AuthServerTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(utf8("k")).build();

	private static final PutRequest PUT = PutRequest.newBuilder().setKey(utf8("k")).build();

	private final AuthServer auth = AuthServer.open();

	@AfterEach
	void close() {
		this.auth.close();
	}

	@Test
	void tokensAreIgnoredWhileAuthIsDisabled() {
		assertThat(read(this.auth.with("nonsense"))).isEqualTo("OK");
		assertThat(login("root", "root")).isEqualTo("FAILED_PRECONDITION: etcdserver: authentication is not enabled");
		assertThat(status(this.auth.with("nonsense"))).isEqualTo("OK");
	}

	@Test
	void tokenConsistsOfSixteenLettersAndTheIndex() {
		this.auth.enable();
		assertThat(this.auth.token("root", "root")).matches("[a-zA-Z]{16}\\.[0-9]+");
		assertThat(this.auth.token("root", "root")).isNotEqualTo(this.auth.token("root", "root"));
	}

	@Test
	void loginsNeedUserAndPassword() {
		AuthGrpc.newBlockingStub(this.auth.anonymous())
			.userAdd(AuthUserAddRequest.newBuilder()
				.setName("machine")
				.setOptions(UserAddOptions.newBuilder().setNoPassword(true))
				.build());
		this.auth.enable();
		String failed = "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password";
		assertThat(login("root", "guess")).isEqualTo(failed);
		assertThat(login("root", "guess")).isEqualTo(failed);
		assertThat(login("ghost", "root")).isEqualTo(failed);
		assertThat(login("machine", "root"))
			.isEqualTo("UNKNOWN: auth: authentication failed, password was given for no password user");
		assertThat(login("root", "root")).isEqualTo("OK");
	}

	/** The permission is checked when the request arrives, which may be much later. */
	@Test
	void callThatBeganWithoutAuthIsChecked() throws Exception {
		ClientCall<SnapshotRequest, SnapshotResponse> call = this.auth.anonymous()
			.newCall(MaintenanceGrpc.getSnapshotMethod(), CallOptions.DEFAULT);
		CompletableFuture<Status> end = new CompletableFuture<>();
		call.start(new ClientCall.Listener<>() {

			@Override
			public void onClose(Status status, Metadata trailers) {
				end.complete(status);
			}

		}, new Metadata());
		call.request(Integer.MAX_VALUE);
		this.auth.enable();
		call.sendMessage(SnapshotRequest.getDefaultInstance());
		call.halfClose();
		assertThat(end.get(1, TimeUnit.MINUTES).getDescription()).isEqualTo("etcdserver: user name is empty");
	}

	@Test
	void tokensAreTakenFromBothHeaders() {
		this.auth.enable();
		String token = this.auth.token("root", "root");
		assertThat(read(this.auth.anonymous())).isEqualTo("INVALID_ARGUMENT: etcdserver: user name is empty");
		assertThat(read(this.auth.with(token))).isEqualTo("OK");
		assertThat(read(this.auth.with("Bearer " + token))).isEqualTo("OK");
		assertThat(read(this.auth.with("x" + token))).isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
		Metadata headers = new Metadata();
		headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
		assertThat(read(this.auth.with(headers))).isEqualTo("OK");
		headers.put(AuthServer.TOKEN, "wins");
		assertThat(read(this.auth.with(headers))).isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
	}

	/**
	 * AuthStatus needs no token, but rejects invalid ones (etcd-contract section 2.13).
	 */
	@Test
	void statusNeedsNoToken() {
		this.auth.enable();
		assertThat(status(this.auth.anonymous())).isEqualTo("OK");
		assertThat(status(this.auth.with("nonsense"))).isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
	}

	@Test
	void aNewPasswordEndsTokensAndTheOldPassword() {
		this.auth.addUser("alice");
		this.auth.enable();
		Channel alice = this.auth.login("alice");
		Channel root = this.auth.login("root");
		assertThat(read(alice)).isEqualTo("PERMISSION_DENIED: etcdserver: permission denied");
		AuthGrpc.newBlockingStub(root)
			.userChangePassword(
					AuthUserChangePasswordRequest.newBuilder().setName("alice").setPassword("changed").build());
		assertThat(read(alice)).isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
		assertThat(login("alice", "alice")).startsWith("INVALID_ARGUMENT");
		assertThat(login("alice", "changed")).isEqualTo("OK");
		assertThat(read(root)).isEqualTo("OK");
	}

	@Test
	void disablingEndsAllTokens() {
		this.auth.enable();
		Channel root = this.auth.login("root");
		AuthGrpc.newBlockingStub(root).authDisable(AuthDisableRequest.getDefaultInstance());
		assertThat(read(this.auth.anonymous())).isEqualTo("OK");
		AuthGrpc.newBlockingStub(this.auth.anonymous())
			.authEnable(dev.kvserver.proto.etcdserverpb.AuthEnableRequest.getDefaultInstance());
		assertThat(read(root)).isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
	}

	/** Uses each token only once, since this extends its time. */
	@Test
	@Tag("integration")
	void unusedTokenExpires() throws Exception {
		try (AuthServer server = AuthServer
			.open(AuthOptions.builder().token("simple").tokenTimeToLive(Duration.ofSeconds(1)).bcryptCost(4).build())) {
			server.enable();
			Deque<String> tokens = new ArrayDeque<>();
			for (int i = 0; i < 300; i++) {
				tokens.add(server.token("root", "root"));
			}
			await().pollInterval(Duration.ofMillis(100))
				.until(() -> read(server.with(tokens.remove())),
						"UNAUTHENTICATED: etcdserver: invalid auth token"::equals);
		}
	}

	@Test
	void nonRootUsersSeeOnlyThemselves() {
		this.auth.addUser("alice");
		this.auth.addUser("bob");
		this.auth.grant("alice", Permission.Type.READ, "k", "");
		this.auth.grant("bob", Permission.Type.READ, "k", "");
		this.auth.enable();
		Channel alice = this.auth.login("alice");
		String denied = "PERMISSION_DENIED: etcdserver: permission denied";
		assertThat(text(alice, "alice", "alice")).containsExactly("OK", "OK");
		assertThat(text(alice, "bob", "bob")).containsExactly(denied, denied);
		assertThat(text(this.auth.login("root"), "bob", "bob")).containsExactly("OK", "OK");
		assertThat(text(this.auth.anonymous(), "bob", "bob"))
			.containsOnly("INVALID_ARGUMENT: etcdserver: user name is empty");
		assertThat(description(
				AuthServer.call(alice, AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())))
			.isEqualTo(denied);
		assertThat(description(
				AuthServer.call(alice, AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())))
			.isEqualTo(denied);
		assertThat(description(AuthServer.call(alice, AuthGrpc.getRoleAddMethod(),
				AuthRoleAddRequest.newBuilder().setName("mine").build())))
			.isEqualTo(denied);
	}

	/** Probes have no credentials (etcd-contract section 4.3). */
	@Test
	void healthNeedsNoToken() throws Exception {
		this.auth.enable();
		assertThat(Loopback.get(this.auth.server().port(), "/health").body())
			.isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
	}

	@Test
	void theEmbeddedStoreNeedsNoPermission() {
		this.auth.enable();
		KvStore store = this.auth.server().store();
		store.put("k", utf8("1"), TIMEOUT);
		assertThat(store.get("k", TIMEOUT)).isEqualTo(utf8("1"));
		long lease = store.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).join().getID();
		assertThat(store.leaseKeepAlive(lease).join().getTTL()).isEqualTo(60);
		assertThat(store.delete("k", TIMEOUT)).isTrue();
	}

	@Test
	void permissionIsCheckedForEachRenewalOfAStream() throws Exception {
		this.auth.addUser("alice");
		this.auth.grant("alice", Permission.Type.WRITE, "a", "");
		this.auth.enable();
		Channel alice = this.auth.login("alice");
		KvStore store = this.auth.server().store();
		store.leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build()).join();
		LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
		TestCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = TestCall.open(alice,
				LeaseGrpc.getLeaseKeepAliveMethod(), renewal);
		assertThat(stream.next().getTTL()).isEqualTo(60);
		store.put(PutRequest.newBuilder().setKey(utf8("secret")).setLease(7).build()).join();
		stream.send(renewal);
		assertThat(stream.status().getDescription()).isEqualTo("etcdserver: permission denied");
	}

	@Test
	void usersSurviveARestartAndTokensDoNot(@TempDir Path directory) {
		KvServerOptions options = durable(directory).build();
		String token;
		try (AuthServer first = AuthServer.open(options)) {
			first.enable();
			token = first.token("root", "root");
			assertThat(read(first.with(token))).isEqualTo("OK");
		}
		try (AuthServer second = AuthServer.open(options)) {
			assertThat(read(second.anonymous())).isEqualTo("INVALID_ARGUMENT: etcdserver: user name is empty");
			assertThat(read(second.with(token))).isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
			assertThat(read(second.login("root"))).isEqualTo("OK");
		}
	}

	/** A copy of the directory is equal to what a killed process leaves. */
	@Test
	void tokensAreInvalidAfterAKill(@TempDir Path directory) throws Exception {
		String token;
		try (AuthServer killed = AuthServer.open(durable(directory.resolve("killed")).build())) {
			killed.enable();
			token = killed.token("root", "root");
			assertThat(read(killed.with(token))).isEqualTo("OK");
			copy(directory.resolve("killed"), directory.resolve("left"));
		}
		try (AuthServer next = AuthServer.open(durable(directory.resolve("left")).build())) {
			assertThat(read(next.with(token))).isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
			assertThat(read(next.login("root"))).isEqualTo("OK");
		}
	}

	private static void copy(Path from, Path to) throws IOException {
		try (Stream<Path> files = Files.walk(from)) {
			// Windows cannot read a locked file.
			for (Path file : files.filter((each) -> !each.endsWith("LOCK")).toList()) {
				Files.copy(file, to.resolve(from.relativize(file)));
			}
		}
	}

	@Test
	void snapshotContainsUsers(@TempDir Path directory) throws Exception {
		Path file = directory.resolve("snapshot.db");
		try (AuthServer saved = AuthServer.open(durable(directory.resolve("saved")).build());
				OutputStream written = Files.newOutputStream(file)) {
			saved.addUser("alice");
			saved.grant("alice", Permission.Type.READ, "k", "");
			saved.enable();
			Iterator<SnapshotResponse> blobs = MaintenanceGrpc.newBlockingStub(saved.login("root"))
				.snapshot(SnapshotRequest.getDefaultInstance());
			while (blobs.hasNext()) {
				blobs.next().getBlob().writeTo(written);
			}
		}
		KvServerOptions options = durable(directory.resolve("restored")).restore(RestoreOptions.of(file)).build();
		try (AuthServer restored = AuthServer.open(options)) {
			assertThat(read(restored.anonymous())).isEqualTo("INVALID_ARGUMENT: etcdserver: user name is empty");
			assertThat(read(restored.login("alice"))).isEqualTo("OK");
			assertThat(description(AuthServer.call(restored.login("alice"), KVGrpc.getPutMethod(), PUT)))
				.isEqualTo("PERMISSION_DENIED: etcdserver: permission denied");
		}
	}

	private static KvServerOptions.Builder durable(Path directory) {
		return KvServerOptions.builder()
			.dataDirectory(directory)
			.port(Loopback.PORT)
			.auth(AuthOptions.builder().token("simple").tokenTimeToLive(Duration.ofMinutes(5)).bcryptCost(4).build());
	}

	@Test
	void jsonWebTokenHasTheCurrentPermissionsOfItsUser(@TempDir Path directory) throws Exception {
		Path secret = Files.writeString(directory.resolve("secret"), "secret");
		String option = "jwt,sign-method=HS256,priv-key=" + secret;
		try (AuthServer server = AuthServer
			.open(AuthOptions.builder().token(option).tokenTimeToLive(Duration.ofMinutes(5)).bcryptCost(4).build())) {
			server.addUser("alice");
			server.grant("alice", Permission.Type.READ, "k", "");
			server.enable();
			Channel root = server.login("root");
			Channel alice = server.login("alice");
			assertThat(read(alice)).isEqualTo("OK");
			AuthGrpc.newBlockingStub(root).roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build());
			assertThat(read(alice)).isEqualTo("OK");
			AuthGrpc.newBlockingStub(root).roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("alice").build());
			assertThat(read(alice)).isEqualTo("PERMISSION_DENIED: etcdserver: permission denied");
		}
	}

	@Test
	void jsonWebTokenOfRootManagesUntilItsPasswordChanges(@TempDir Path directory) throws Exception {
		Path secret = Files.writeString(directory.resolve("secret"), "secret");
		String option = "jwt,sign-method=HS256,priv-key=" + secret;
		try (AuthServer server = AuthServer
			.open(AuthOptions.builder().token(option).tokenTimeToLive(Duration.ofMinutes(5)).bcryptCost(4).build())) {
			server.enable();
			Channel old = server.login("root");
			AuthGrpc.newBlockingStub(old).roleAdd(AuthRoleAddRequest.newBuilder().setName("first").build());
			AuthGrpc.newBlockingStub(old)
				.userChangePassword(
						AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("new").build());
			AuthRoleAddRequest add = AuthRoleAddRequest.newBuilder().setName("r").build();
			assertThat(List.of(read(old), description(AuthServer.call(old, AuthGrpc.getRoleAddMethod(), add)),
					description(AuthServer.call(old, MaintenanceGrpc.getSnapshotMethod(),
							SnapshotRequest.getDefaultInstance()))))
				.containsOnly("UNAUTHENTICATED: etcdserver: invalid auth token");
			assertThat(read(server.with(server.token("root", "new")))).isEqualTo("OK");
		}
	}

	/**
	 * A thousand concurrent logins of a user only hash the password once.
	 */
	@Test
	void concurrentLoginsShareOneHash() {
		this.auth.addUser("alice");
		this.auth.grant("alice", Permission.Type.WRITE, "k", "");
		this.auth.enable();
		Channel alice = this.auth.login("alice");
		List<com.google.common.util.concurrent.ListenableFuture<?>> logins = new ArrayList<>();
		AuthGrpc.AuthFutureStub stub = AuthGrpc.newFutureStub(this.auth.anonymous());
		for (int i = 0; i < 1_000; i++) {
			logins
				.add(stub.authenticate(AuthenticateRequest.newBuilder().setName("alice").setPassword("alice").build()));
		}
		KVGrpc.newBlockingStub(alice).put(PUT);
		for (Iterator<com.google.common.util.concurrent.ListenableFuture<?>> all = logins.iterator(); all.hasNext();) {
			assertThat(all.next()).succeedsWithin(TIMEOUT);
		}
	}

	private static List<String> text(Channel caller, String user, String role) {
		return List.of(
				description(AuthServer.call(caller, AuthGrpc.getUserGetMethod(),
						AuthUserGetRequest.newBuilder().setName(user).build())),
				description(AuthServer.call(caller, AuthGrpc.getRoleGetMethod(),
						AuthRoleGetRequest.newBuilder().setRole(role).build())));
	}

	private String login(String user, String password) {
		return description(AuthServer.call(this.auth.anonymous(), AuthGrpc.getAuthenticateMethod(),
				AuthenticateRequest.newBuilder().setName(user).setPassword(password).build()));
	}

	private static String read(Channel caller) {
		return description(AuthServer.call(caller, KVGrpc.getRangeMethod(), RANGE));
	}

	private static String status(Channel caller) {
		return description(
				AuthServer.call(caller, AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance()));
	}

	private static String description(Status status) {
		return status.isOk() ? "OK" : status.getCode() + ": " + status.getDescription();
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
