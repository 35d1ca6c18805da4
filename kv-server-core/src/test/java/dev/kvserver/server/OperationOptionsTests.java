package dev.kvserver.server;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.UnlockRequest;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.service.guard.CallAudit;
import dev.kvserver.server.internal.service.interceptor.SlowCallLogger;
import dev.kvserver.server.internal.service.kv.KvService;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.store.storage.FaultyDisk;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.SyncPolicy;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** Options for optional services, syncs and the logging of requests. */
@Timeout(300)
class OperationOptionsTests {

	private static final KvServerExtensions AUDITED = KvServerExtensions.builder()
		.interceptors(List.of(KvInterceptors.audit()))
		.build();

	private static KvServerOptions.Builder options() {
		return KvServerOptions.builder()
			.auth(AuthOptions.builder()
				.token("simple")
				.tokenTimeToLive(AuthOptions.DEFAULTS.tokenTimeToLive())
				.bcryptCost(4)
				.build())
			.port(Loopback.PORT);
	}

	private static ByteString bytes(String text) {
		return ByteString.copyFromUtf8(text);
	}

	private static PutRequest put(String key, String value) {
		return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
	}

	@Test
	void disabledServicesAreUnknown() {
		KvServerOptions none = options().healthService(false).electionService(false).lockService(false).build();
		try (AuthServer server = AuthServer.open(none)) {
			assertThat(AuthServer.call(server.anonymous(), HealthGrpc.getCheckMethod(),
					HealthCheckRequest.getDefaultInstance()))
				.satisfies((status) -> assertUnknown(status, "grpc.health.v1.Health"));
			assertThat(AuthServer.call(server.anonymous(), ElectionGrpc.getLeaderMethod(),
					LeaderRequest.getDefaultInstance()))
				.satisfies((status) -> assertUnknown(status, "v3electionpb.Election"));
			assertThat(
					AuthServer.call(server.anonymous(), LockGrpc.getUnlockMethod(), UnlockRequest.getDefaultInstance()))
				.satisfies((status) -> assertUnknown(status, "v3lockpb.Lock"));
		}
	}

	private static void assertUnknown(Status status, String service) {
		assertThat(status.getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
		assertThat(status.getDescription()).isEqualTo("unknown service " + service);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void writesAreSyncedUnlessDisabled(boolean sync, @TempDir Path directory) {
		FaultyDisk disk = new FaultyDisk();
		KvServerOptions durable = options().dataDirectory(directory.resolve("data"))
			.sync(sync ? SyncPolicy.ALWAYS : SyncPolicy.NEVER)
			.build();
		KvServer server = KvServer.open(durable, new DiskOptions(disk, 64 << 10));
		try (server) {
			disk.failSyncs();
			boolean answered = !server.store().put(put("a", "b")).handle((answer, failure) -> failure != null).join();
			assertThat(answered).isEqualTo(!sync);
		}
	}

	@Test
	void slowRequestsAreCountedAndLogged() {
		try (Logged logged = new Logged("dev.kvserver.server.internal.support.metrics");
				AuthServer server = AuthServer.open(options().slowApply(Duration.ofNanos(1)).build())) {
			AuthServer.call(server.anonymous(), KVGrpc.getPutMethod(), put("a", "secret"));
			assertThat(logged.lines()).first()
				.asString()
				.matches("A request of kind Put took \\d+ ms where 0 ms are expected.*");
			assertThat(slow(server)).isPositive();
		}
	}

	@Test
	void preloadingLogsNoSlowRequest() {
		try (Logged logged = new Logged("dev.kvserver.server.internal.support.metrics")) {
			ServerInternals
				.preload(KvServerOptions.builder().slowApply(Duration.ofNanos(1)).slowCall(Duration.ofNanos(1)));
			assertThat(logged.lines()).isEmpty();
		}
	}

	@Test
	void internalRequestsAreCountedButNotLogged() {
		AuthOptions declared = AuthOptions.builder().bcryptCost(4).declaration(AuthDeclaration.ENABLED).build();
		try (Logged logged = new Logged("dev.kvserver.server.internal.support.metrics");
				AuthServer server = AuthServer.open(options().auth(declared)
					.slowApply(Duration.ofNanos(1))
					.slowCall(Duration.ofNanos(1))
					.build())) {
			assertThat(slow(server)).isPositive();
			assertThat(logged.lines()).isEmpty();
		}
	}

	@Test
	void slowCallsAreLoggedWithTheirRequest() {
		try (Logged logged = new Logged("dev.kvserver.server.internal.support.metrics");
				AuthServer server = AuthServer.open(options().slowCall(Duration.ofNanos(1)).build())) {
			AuthServer.call(server.anonymous(), KVGrpc.getPutMethod(), put("a", "secret"));
			assertThat(logged.lines()).singleElement()
				.asString()
				.matches("request stats: client=/127\\.0\\.0\\.1:\\d+ method=etcdserverpb\\.KV/Put key=\"a\" "
						+ "request-size=11 response-size=\\d+ took \\d+ ms where 0 ms are expected");
		}
	}

	/** An invalid put is rejected, and logged as slow, before the service returns. */
	@Test
	void putPassesInterceptorsAndServiceWithoutAuthAndExtensions() {
		try (Logged logged = new Logged("dev.kvserver.server.internal.support.metrics");
				AuthServer server = AuthServer.open(options().slowApply(KvServerOptions.builder().build().slowApply())
					.slowCall(Duration.ofNanos(1))
					.build())) {
			assertThatRuntimeException()
				.isThrownBy(() -> KVGrpc.newBlockingStub(server.anonymous()).put(put("", "no key")))
				.withMessageContaining("key is not provided");
			assertThat(logged.callers).contains(KvService.class.getName() + ".put",
					SlowCallLogger.class.getName() + "$Timed.close");
		}
	}

	@Test
	void fastRequestsAreNotSlow() {
		try (AuthServer server = AuthServer.open(options().slowApply(Duration.ofDays(1)).build())) {
			AuthServer.call(server.anonymous(), KVGrpc.getPutMethod(), put("a", "b"));
			assertThat(slow(server)).isZero();
		}
	}

	private static double slow(AuthServer server) {
		return ServerInternals.of(server.server())
			.metrics()
			.stream()
			.filter((family) -> family.name().equals("etcd_server_slow_apply_total"))
			.map(MetricFamily::samples)
			.mapToDouble((samples) -> samples.get(0).value())
			.sum();
	}

	@Test
	void auditLogContainsUserAndRequest() {
		try (Logged logged = new Logged(CallAudit.CATEGORY); AuthServer server = AuthServer.open(AUDITED)) {
			server.addUser("alice");
			server.grant("alice", Permission.Type.READWRITE, "a", "b");
			server.enable();
			logged.clear();
			Channel alice = server.login("alice");
			AuthServer.call(alice, KVGrpc.getPutMethod(), put("a\"\n", "secret"));
			AuthServer.call(alice, KVGrpc.getPutMethod(), put("z", "secret"));
			AuthServer.call(server.with("guess.1"), KVGrpc.getPutMethod(), put("z", "secret"));
			AuthServer.call(alice, AuthGrpc.getUserChangePasswordMethod(),
					AuthUserChangePasswordRequest.newBuilder().setName("alice").setPassword("secret").build());
			RequestOp write = RequestOp.newBuilder().setRequestPut(put("aa", "secret")).build();
			AuthServer.call(alice, KVGrpc.getTxnMethod(), TxnRequest.newBuilder().addSuccess(write).build());
			assertThat(logged.lines()).map((line) -> line.replaceFirst("client=/127\\.0\\.0\\.1:\\d+", "client=C"))
				.containsExactly("user=- client=C method=etcdserverpb.Auth/Authenticate name=\"alice\" status=OK",
						"user=\"alice\" client=C method=etcdserverpb.KV/Put put=\"a\\x22\\x0a\" status=OK revision=2",
						"user=\"alice\" client=C method=etcdserverpb.KV/Put put=\"z\" status=PERMISSION_DENIED",
						"user=? client=C method=etcdserverpb.KV/Put put=\"z\" status=UNAUTHENTICATED",
						"user=\"alice\" client=C method=etcdserverpb.Auth/UserChangePassword name=\"alice\""
								+ " status=PERMISSION_DENIED",
						"user=\"alice\" client=C method=etcdserverpb.KV/Txn put=\"aa\" status=OK revision=3");
		}
	}

	@Test
	void auditLogContainsClientsOfTheGateway() throws Exception {
		try (Logged logged = new Logged(CallAudit.CATEGORY); AuthServer server = AuthServer.open(AUDITED)) {
			server.enable();
			logged.clear();
			post(server, "auth/authenticate", "{\"name\":\"root\",\"password\":\"guess\"}");
			post(server, "kv/put", "{\"key\":\"YQ==\"}");
			assertThat(logged.lines()).map((line) -> line.replaceFirst("client=/127\\.0\\.0\\.1:\\d+", "client=C"))
				.containsExactly(
						"user=- client=C method=etcdserverpb.Auth/Authenticate name=\"root\" status=INVALID_ARGUMENT",
						"user=- client=C method=etcdserverpb.KV/Put put=\"a\" status=INVALID_ARGUMENT");
		}
	}

	private static void post(AuthServer server, String path, String json) throws Exception {
		HttpRequest request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + server.server().port() + "/v3/" + path))
			.POST(HttpRequest.BodyPublishers.ofString(json))
			.build();
		HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());
	}

	@Test
	void auditLogDoesNotContainReads() {
		try (Logged logged = new Logged(CallAudit.CATEGORY); AuthServer server = AuthServer.open(AUDITED)) {
			RangeRequest range = RangeRequest.newBuilder().setKey(bytes("a")).build();
			AuthServer.call(server.anonymous(), KVGrpc.getRangeMethod(), range);
			RequestOp read = RequestOp.newBuilder().setRequestRange(range).build();
			AuthServer.call(server.anonymous(), KVGrpc.getTxnMethod(),
					TxnRequest.newBuilder().addSuccess(read).build());
			AuthServer.call(server.anonymous(), MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance());
			AuthServer.call(server.anonymous(), KVGrpc.getPutMethod(), put("a", "b"));
			assertThat(logged.lines()).singleElement().asString().contains("KV/Put");
		}
	}

}
