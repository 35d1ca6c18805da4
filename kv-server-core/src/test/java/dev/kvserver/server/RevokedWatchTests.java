package dev.kvserver.server;

import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Channel;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Open watchers after a change of permissions, over real gRPC. */
class RevokedWatchTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("k");

	private final ManualClock clock = new ManualClock(0);

	private final AuthServer auth = AuthServer.open(KvServerOptions.builder()
		.port(Loopback.PORT)
		.electionService(true)
		.clock(this.clock)
		.auth(AuthOptions.builder().bcryptCost(4).build())
		.build());

	@BeforeEach
	void addUser() {
		this.auth.addUser("alice");
		this.auth.grant("alice", Permission.Type.READ, "k", "");
	}

	@AfterEach
	void close() {
		this.auth.close();
	}

	@Test
	void watcherEndsAfterARevocationAndCannotResume() throws Exception {
		this.auth.enable();
		Channel alice = this.auth.login("alice");
		TestCall<?, WatchResponse> watch = watch(alice);
		revokeRole();
		assertEndsAfterTenSeconds(watch);
		assertThat(open(alice).next().getCancelReason()).endsWith("etcdserver: permission denied");
	}

	@Test
	void watcherOutlivesItsTokenButNotItsUser() throws Exception {
		this.auth.enable();
		TestCall<?, WatchResponse> watch = watch(this.auth.login("alice"));
		root()
			.userChangePassword(AuthUserChangePasswordRequest.newBuilder().setName("alice").setPassword("new").build());
		assertContinues(watch, 60);
		root().userDelete(AuthUserDeleteRequest.newBuilder().setName("alice").build());
		assertEndsAfterTenSeconds(watch);
	}

	@Test
	void watcherWithoutALoginEndsAfterAuthenticationIsEnabled() throws Exception {
		TestCall<?, WatchResponse> watch = watch(this.auth.anonymous());
		this.auth.enable();
		assertEndsAfterTenSeconds(watch);
	}

	@Test
	void watcherOutlastsChangesInSeveralSteps() throws Exception {
		this.auth.enable();
		TestCall<?, WatchResponse> watch = watch(this.auth.login("alice"));
		for (int i = 0; i < 2; i++) {
			revokeRole();
			assertContinues(watch, 9);
			root().userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("alice").setRole("alice").build());
			assertContinues(watch, 0);
		}
		assertContinues(watch, 60);
	}

	@Test
	void observerEndsLikeOneThatNeverHadThePermission() throws Exception {
		this.auth.grant("alice", Permission.Type.READ, "k/", "k0");
		this.auth.enable();
		TestCall<?, ?> observer = TestCall.open(this.auth.login("alice"), ElectionGrpc.getObserveMethod(),
				LeaderRequest.newBuilder().setName(KEY).build());
		await("its watcher").until(() -> this.auth.server().status().watches().watchers() == 1);
		revokeAndPassTheGracePeriod();
		assertThat(observer.status().getCode()).isEqualTo(Status.Code.OK);
	}

	/** Each new watcher takes a turn of the watch loop, which so sees each step. */
	private void revokeAndPassTheGracePeriod() throws InterruptedException {
		revokeRole();
		Channel root = this.auth.login("root");
		watch(root);
		watch(root);
		this.clock.advance(Duration.ofSeconds(10));
		watch(root);
	}

	private void revokeRole() {
		root().userRevokeRole(AuthUserRevokeRoleRequest.newBuilder().setName("alice").setRole("alice").build());
	}

	private AuthGrpc.AuthBlockingStub root() {
		return AuthGrpc.newBlockingStub(this.auth.login("root"));
	}

	private void assertEndsAfterTenSeconds(TestCall<?, WatchResponse> watch) throws InterruptedException {
		assertContinues(watch, 9);
		this.clock.advance(Duration.ofSeconds(1));
		assertThat(watch.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
	}

	private void assertContinues(TestCall<?, WatchResponse> watch, int seconds) throws InterruptedException {
		assertReceives(watch);
		this.clock.advance(Duration.ofSeconds(seconds));
		assertReceives(watch);
	}

	/**
	 * The second event comes from a turn of the watch loop that began after this call.
	 */
	private void assertReceives(TestCall<?, WatchResponse> watch) throws InterruptedException {
		for (int i = 0; i < 2; i++) {
			this.auth.server().store().put(PutRequest.newBuilder().setKey(KEY).build()).join();
			assertThat(watch.next().getEventsList()).hasSize(1);
		}
	}

	private static TestCall<?, WatchResponse> watch(Channel caller) throws InterruptedException {
		TestCall<?, WatchResponse> watch = open(caller);
		assertThat(watch.next().getCanceled()).isFalse();
		return watch;
	}

	private static TestCall<?, WatchResponse> open(Channel caller) {
		return TestCall.open(caller, WatchGrpc.getWatchMethod(),
				WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
	}

}
