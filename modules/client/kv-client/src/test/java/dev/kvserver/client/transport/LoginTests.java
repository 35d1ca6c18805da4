package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.AuthDisableRequest;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Authentication, and tokens that have become invalid.
 */
class LoginTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final TestServer server = new TestServer();

	private final ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", this.server.server().port())
		.usePlaintext()
		.build();

	private final AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(this.channel);

	private final EventLog log = new EventLog();

	@AfterEach
	void stop() {
		this.channel.shutdownNow();
		this.server.close();
	}

	private KvClient client(String user, String password) {
		GrpcKvStore store = GrpcKvStore.builder(List.of(this.server.endpoint()))
			.requestTimeout(TIMEOUT)
			.user(user, password)
			.build();
		return KvClient.builder(store)
			.backoff(Duration.ofMillis(1), Duration.ofMillis(20))
			.onClose(store::close)
			.build();
	}

	private void enable() {
		this.auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
		this.auth.userAdd(AuthUserAddRequest.newBuilder().setName("guest").setPassword("guest").build());
		this.auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
		this.auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
		this.auth.authEnable(AuthEnableRequest.getDefaultInstance());
	}

	/** Invalidates all tokens. */
	private void invalidateTokens() {
		String token = this.auth
			.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build())
			.getToken();
		Metadata headers = new Metadata();
		headers.put(AuthTokens.TOKEN, token);
		this.auth.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
			.authDisable(AuthDisableRequest.getDefaultInstance());
		this.auth.authEnable(AuthEnableRequest.getDefaultInstance());
	}

	@Test
	void userIsLoggedInWhenAuthenticationIsEnabled() {
		try (KvClient client = client("root", "secret")) {
			client.put("a", "without users");
			enable();
			client.put("a", "with users");
			assertThat(requireNonNull(client.get("a")).text()).isEqualTo("with users");
		}
	}

	@Test
	void invalidTokenIsReplaced() throws Exception {
		enable();
		try (KvClient client = client("root", "secret")) {
			KvWatch watch = client.watch(KvWatchRequest.key("a"), this.log);
			watch.started().get(30, TimeUnit.SECONDS);
			client.put("a", "1");
			KvLease lease = client.lease(Duration.ofSeconds(60), (lost) -> {
			});
			invalidateTokens();
			client.put("a", "2");
			assertThat(client.store().leaseKeepAlive(lease.id()).get(30, TimeUnit.SECONDS).getTTL()).isEqualTo(60);
			assertThat(this.log.next().text()).isEqualTo("1");
			assertThat(this.log.next().text()).isEqualTo("2");
			invalidateTokens();
			this.server.server().drain();
			this.server.server().stopListening();
			this.server.server().listen();
			client.put("a", "3");
			assertThat(this.log.next().text()).isEqualTo("3");
			assertThat(watch.isRunning()).isTrue();
		}
	}

	@Test
	void wrongPasswordIsRejected() {
		enable();
		try (KvClient client = client("root", "wrong")) {
			assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> client.get("a"))
				.satisfies((ex) -> assertThat(ex.error()).isEqualTo(EtcdError.AUTH_FAILED));
			KvWatch watch = client.watch(KvWatchRequest.key("a"), this.log);
			assertThat(EventLog.next(this.log.failures)).isEqualTo(EtcdError.AUTH_FAILED.exception());
			assertThat(watch.isRunning()).isFalse();
		}
	}

	@Test
	void watchThatIsNotPermittedFails() {
		enable();
		try (KvClient client = client("guest", "guest")) {
			KvWatch watch = client.watch(KvWatchRequest.key("a"), this.log);
			assertThat(EventLog.next(this.log.failures)).isEqualTo(EtcdError.PERMISSION_DENIED.exception());
			assertThat(watch.isRunning()).isFalse();
			assertThat(watch.started()).isCompletedExceptionally();
		}
	}

	@Test
	void initialValuesThatAreNotPermittedFail() {
		enable();
		try (KvClient client = client("guest", "guest")) {
			client.watch(KvWatchRequest.key("a").initialValues(), this.log);
			assertThat(EventLog.next(this.log.failures)).isEqualTo(EtcdError.PERMISSION_DENIED.exception());
		}
	}

}
