package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleListRequest;
import dev.kvserver.proto.etcdserverpb.AuthStatusRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.report.KvUser;
import io.grpc.Channel;
import io.grpc.Status.Code;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.tuple;

/** The users that an application manages at run time, as their clients see them. */
@Timeout(300)
class AdminUsersTests {

	private static final AuthDeclaration DECLARED = AuthDeclaration.ENABLED
		.withRole("reader", new DeclaredRole(Set.of("shared/"), Set.of()))
		.withUser("root", new DeclaredUser("root", null, Set.of()))
		.withUser("orders", new DeclaredUser("orders", null, Set.of("reader")));

	private AuthServer server = open("simple");

	private static AuthServer open(String token) {
		return AuthServer.open(AuthOptions.builder().token(token).bcryptCost(4).declaration(DECLARED).build());
	}

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void userCanUseItsPrefixesAndNothingElse() {
		admin().putUser("acme", "acme", Set.of("tenants/acme/", "config/"), Set.of("tenants/acme/"));
		Channel acme = this.server.login("acme");
		assertThat(List.of(put(acme, "tenants/acme/a"), get(acme, "tenants/acme/a"), get(acme, "config/a")))
			.containsOnly(Code.OK);
		assertThat(List.of(put(acme, "config/a"), get(acme, "tenants/acme2/a"), put(acme, "tenants/")))
			.containsOnly(Code.PERMISSION_DENIED);
	}

	@Test
	void repeatedPutChangesNothing() {
		admin().putUser("acme", "acme", "a/", "b/");
		admin().putUser("device", null, "d/");
		Channel acme = this.server.login("acme");
		long revision = authRevision();
		admin().putUser("acme", "acme", "b/", "a/");
		admin().putUser("device", null, "d/");
		assertThat(authRevision()).isEqualTo(revision);
		assertThat(put(acme, "a/1")).isEqualTo(Code.OK);
	}

	@Test
	void putChangesThePrefixesAndKeepsTheLogins() {
		admin().putUser("acme", "acme", "a/", "b/");
		Channel acme = this.server.login("acme");
		admin().putUser("acme", "acme", Set.of("b/", "c/"), Set.of("c/"));
		assertThat(List.of(get(acme, "b/1"), put(acme, "c/1"))).containsOnly(Code.OK);
		assertThat(List.of(get(acme, "a/1"), put(acme, "b/1"))).containsOnly(Code.PERMISSION_DENIED);
	}

	@Test
	void passwordCanBeReplacedRemovedAndAdded() {
		admin().putUser("acme", "acme", "a/");
		Channel old = this.server.login("acme");
		admin().putUser("acme", "second", "a/");
		assertThat(get(old, "a/1")).isEqualTo(Code.UNAUTHENTICATED);
		assertThatRuntimeException().isThrownBy(() -> this.server.token("acme", "acme"));
		Channel second = this.server.with(this.server.token("acme", "second"));
		assertThat(get(second, "a/1")).isEqualTo(Code.OK);
		admin().putUser("acme", null, "a/");
		assertThat(get(second, "a/1")).isEqualTo(Code.UNAUTHENTICATED);
		assertThatRuntimeException().isThrownBy(() -> this.server.token("acme", "second"));
		admin().putUser("acme", "acme", "a/");
		assertThat(get(this.server.login("acme"), "a/1")).isEqualTo(Code.OK);
	}

	@Test
	void userNeitherGetsNorChangesARoleWithItsName() {
		admin().putUser("reader", "reader", "r/");
		assertThat(get(this.server.login("reader"), "shared/1")).isEqualTo(Code.PERMISSION_DENIED);
		assertThat(get(this.server.login("orders"), "r/1")).isEqualTo(Code.PERMISSION_DENIED);
		admin().deleteUser("reader");
		assertThat(get(this.server.login("orders"), "shared/1")).isEqualTo(Code.OK);
	}

	@Test
	void putTakesAwayTheRolesOfAnEarlierUserWithThatName() {
		AuthGrpc.AuthBlockingStub root = AuthGrpc.newBlockingStub(this.server.login("root"));
		root.userAdd(AuthUserAddRequest.newBuilder().setName("ops").setPassword("old").build());
		root.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("ops").setRole("root").build());
		admin().putUser("ops", "ops", "ops/");
		assertThat(get(this.server.login("ops"), "shared/1")).isEqualTo(Code.PERMISSION_DENIED);
	}

	@Test
	void listShowsAllUsersWithTheirPrefixes() {
		admin().putUser("acme", "acme", Set.of("*"), Set.of("b/", "a/"));
		assertThat(admin().users()).extracting(KvUser::name, KvUser::read, KvUser::write, KvUser::managed)
			.containsExactly(tuple("acme", List.of("*"), List.of("a/", "b/"), true),
					tuple("orders", List.of("shared/"), List.of(), false),
					tuple("root", List.of("*"), List.of("*"), false));
	}

	@Test
	void deletedUserLosesItsAccessAndLeavesNothingBehind() {
		admin().putUser("acme", "acme", "a/");
		Channel acme = this.server.login("acme");
		assertThat(admin().deleteUser("acme")).isTrue();
		assertThat(admin().deleteUser("acme")).isFalse();
		assertThat(get(acme, "a/1")).isEqualTo(Code.UNAUTHENTICATED);
		assertThat(AuthGrpc.newBlockingStub(this.server.login("root"))
			.roleList(AuthRoleListRequest.getDefaultInstance())
			.getRolesList()).containsExactly("reader", "root");
	}

	@ParameterizedTest
	@ValueSource(strings = { "root", "orders" })
	void declaredUserIsRefused(String name) {
		for (Runnable change : List.<Runnable>of(() -> admin().putUser(name, "other", "a/"),
				() -> admin().deleteUser(name))) {
			assertThatExceptionOfType(EtcdException.class).isThrownBy(change::run)
				.withMessageContaining(name)
				.returns(EtcdError.INVALID_AUTH_MGMT, EtcdException::error);
		}
		assertThat(get(this.server.login(name), "shared/1")).isEqualTo(Code.OK);
	}

	@Test
	void invalidArgumentsChangeNothing() {
		assertThatIllegalArgumentException().isThrownBy(() -> admin().putUser("", "secret", "a/"));
		assertThatIllegalArgumentException().isThrownBy(() -> admin().putUser("acme", "", "a/"));
		assertThatIllegalArgumentException().isThrownBy(() -> admin().putUser("acme", "secret".repeat(13), "a/"))
			.withMessageNotContaining("secret");
		assertThatIllegalArgumentException().isThrownBy(() -> admin().putUser("acme", "secret"));
		assertThatIllegalArgumentException().isThrownBy(() -> admin().putUser("acme", "secret", ""));
		assertThatIllegalArgumentException().isThrownBy(() -> admin().putUser("acme", "secret", "a/*"));
		assertThat(admin().users()).noneMatch(KvUser::managed);
	}

	@Test
	void equalPutsMayOverlap() {
		IntStream.range(0, 4)
			.mapToObj(
					(i) -> CompletableFuture.runAsync(() -> admin().putUser("acme", "acme", "a/"), DaemonThreads.ASYNC))
			.toList()
			.forEach(CompletableFuture::join);
		assertThat(put(this.server.login("acme"), "a/1")).isEqualTo(Code.OK);
	}

	@Test
	void usersCanBePreparedWhileAuthenticationIsDisabled() {
		this.server.close();
		this.server = AuthServer.open();
		admin().putUser("acme", null, "a/");
		admin().putUser("acme", "acme", "b/");
		this.server.enable();
		assertThat(put(this.server.login("acme"), "b/1")).isEqualTo(Code.OK);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void leaseIsRenewedWhileOtherUsersComeAndGo(boolean signed, @TempDir Path directory)
			throws IOException, InterruptedException {
		if (signed) {
			this.server.close();
			this.server = open("jwt,sign-method=HS256,priv-key=" + Files.writeString(directory.resolve("key"), "key"));
		}
		admin().putUser("acme", "acme", "a/");
		Channel acme = this.server.login("acme");
		long lease = LeaseGrpc.newBlockingStub(acme)
			.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
			.getID();
		KVGrpc.newBlockingStub(acme)
			.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a/agent")).setLease(lease).build());
		LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
		TestCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream = TestCall.open(acme,
				LeaseGrpc.getLeaseKeepAliveMethod(), renewal);
		CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> IntStream.range(0, 3).forEach((i) -> {
			admin().putUser("other", "other", "o/");
			admin().deleteUser("other");
		}), DaemonThreads.ASYNC);
		while (!changes.isDone()) {
			assertThat(stream.next().getTTL()).isPositive();
			stream.send(renewal);
		}
		changes.join();
		assertThat(stream.next().getTTL()).isPositive();
		assertThat(put(acme, "a/1")).isEqualTo(Code.OK);
		admin().deleteUser("acme");
		stream.send(renewal);
		assertThat(stream.status().getCode()).isEqualTo(Code.UNAUTHENTICATED);
	}

	@Test
	void callsSucceedAndTakeEffectOnceWhileOtherUsersComeAndGo() {
		ChangingTenants.assertAnotherTenantIsUndisturbed(admin(), this.server.anonymous());
	}

	private KvAdmin admin() {
		return this.server.server().admin();
	}

	private long authRevision() {
		return AuthGrpc.newBlockingStub(this.server.anonymous())
			.authStatus(AuthStatusRequest.getDefaultInstance())
			.getAuthRevision();
	}

	private static Code put(Channel caller, String key) {
		return AuthServer
			.call(caller, KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
			.getCode();
	}

	private static Code get(Channel caller, String key) {
		return AuthServer
			.call(caller, KVGrpc.getRangeMethod(),
					RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
			.getCode();
	}

}
