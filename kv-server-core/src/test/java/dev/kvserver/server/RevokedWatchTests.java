package dev.kvserver.server;

import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthDisableRequest;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.WatchCancelRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchProgressRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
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

	private static final ByteString OTHER = ByteString.copyFromUtf8("other");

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
		root().authDisable(AuthDisableRequest.getDefaultInstance());
		AuthGrpc.newBlockingStub(this.auth.anonymous()).authEnable(AuthEnableRequest.getDefaultInstance());
		assertContinues(watch, 60);
		root().userDelete(AuthUserDeleteRequest.newBuilder().setName("alice").build());
		assertEndsAfterTenSeconds(watch);
	}

	@Test
	void streamOfAReplacedPasswordEndsAndTheNewPasswordContinues() throws Exception {
		this.auth.enable();
		TestCall<?, WatchResponse> old = watch(this.auth.login("alice"));
		root()
			.userChangePassword(AuthUserChangePasswordRequest.newBuilder().setName("alice").setPassword("new").build());
		assertContinues(old, 9);
		TestCall<?, WatchResponse> current = watch(this.auth.with(this.auth.token("alice", "new")));
		this.clock.advance(Duration.ofSeconds(1));
		assertThat(old.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
		this.auth.server().admin().putUser("other", null, "other/");
		assertContinues(current, 60);
	}

	@Test
	void streamWithoutALoginEndsAfterAuthenticationIsEnabled() throws Exception {
		TestCall<?, WatchResponse> watch = watch(this.auth.anonymous());
		this.auth.enable();
		assertContinues(watch, 9);
		this.clock.advance(Duration.ofSeconds(1));
		assertThat(watch.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
	}

	/** Go's client can panic if a progress response overtakes its own cancellation. */
	@Test
	void otherWatchersContinueAndGetProgressOnceTheClientHasCancelled() throws Exception {
		this.auth.grant("alice", Permission.Type.READ, "other", "");
		this.auth.enable();
		TestCall<WatchRequest, WatchResponse> watch = watch(this.auth.login("alice"));
		long other = addWatcher(watch, OTHER);
		revokePermission(KEY);
		assertEndsAfterTenSeconds(watch);

		WatchRequest progress = WatchRequest.newBuilder()
			.setProgressRequest(WatchProgressRequest.getDefaultInstance())
			.build();
		watch.send(progress);
		watch.send(WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0)).build());
		watch.send(progress);
		assertThat(watch.next().getCanceled()).isTrue();
		assertThat(watch.next().getWatchId()).isEqualTo(-1);
		put(KEY, 0);
		put(OTHER, 0);
		assertThat(watch.next().getWatchId()).isEqualTo(other);
	}

	@Test
	void eachWatcherHasItsOwnGracePeriod() throws Exception {
		this.auth.grant("alice", Permission.Type.READ, "other", "");
		this.auth.enable();
		TestCall<WatchRequest, WatchResponse> watch = watch(this.auth.login("alice"));
		long other = addWatcher(watch, OTHER);
		revokePermission(OTHER);
		assertContinues(watch, 9);
		revokePermission(KEY);
		assertReceives(watch);
		this.clock.advance(Duration.ofSeconds(1));
		assertDenied(watch.next(), other);
		assertContinues(watch, 8);
		this.clock.advance(Duration.ofSeconds(1));
		assertDenied(watch.next(), 0);
	}

	@Test
	void clientThatDoesNotReadGetsNoEventFromAfterTheGracePeriod() throws Exception {
		this.auth.enable();
		TestCall<WatchRequest, WatchResponse> watch = new TestCall<>(
				this.auth.login("alice").newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT));
		watch.read(1);
		addWatcher(watch, KEY);
		await("a watcher that is behind").until(() -> {
			put(KEY, 500_000);
			return this.auth.server().status().watches().slowWatchers() > 0;
		});
		revokeAndPassTheGracePeriod();
		long tooLate = put(KEY, 0);

		watch.read(Integer.MAX_VALUE);
		WatchResponse response = watch.next();
		for (; !response.getCanceled(); response = watch.next()) {
			assertThat(response.getEventsList()).allMatch((event) -> event.getKv().getModRevision() < tooLate);
		}
		assertDenied(response, 0);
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

	private void revokePermission(ByteString key) {
		root().roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder().setRole("alice").setKey(key).build());
	}

	private AuthGrpc.AuthBlockingStub root() {
		return AuthGrpc.newBlockingStub(this.auth.login("root"));
	}

	private void assertEndsAfterTenSeconds(TestCall<?, WatchResponse> watch) throws InterruptedException {
		assertContinues(watch, 9);
		this.clock.advance(Duration.ofSeconds(1));
		assertDenied(watch.next(), 0);
	}

	private static void assertDenied(WatchResponse response, long watchId) {
		assertThat(response.toBuilder().clearHeader().build()).isEqualTo(WatchResponse.newBuilder()
			.setWatchId(watchId)
			.setCanceled(true)
			.setCancelReason("rpc error: code = PermissionDenied desc = etcdserver: permission denied")
			.build());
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
			put(KEY, 0);
			assertThat(watch.next().getEventsList()).hasSize(1);
		}
	}

	private long put(ByteString key, int bytes) {
		PutRequest put = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes])).build();
		return this.auth.server().store().put(put).join().getHeader().getRevision();
	}

	private static long addWatcher(TestCall<WatchRequest, WatchResponse> watch, ByteString key)
			throws InterruptedException {
		watch.send(create(key));
		return watch.next().getWatchId();
	}

	private static TestCall<WatchRequest, WatchResponse> watch(Channel caller) throws InterruptedException {
		TestCall<WatchRequest, WatchResponse> watch = open(caller);
		assertThat(watch.next().getCanceled()).isFalse();
		return watch;
	}

	private static TestCall<WatchRequest, WatchResponse> open(Channel caller) {
		return TestCall.open(caller, WatchGrpc.getWatchMethod(), create(KEY));
	}

	private static WatchRequest create(ByteString key) {
		return WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(key)).build();
	}

}
