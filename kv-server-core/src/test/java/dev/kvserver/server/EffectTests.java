package dev.kvserver.server;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import com.google.common.hash.Hashing;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.extension.KvEffect.Operation;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.service.guard.CallAudit;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Guards, deny rules and the audit log, on every way to the key "s/7" of the lease 7. */
@Timeout(120)
class EffectTests {

	private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";

	private static final List<Way> WAYS = List.of(
			new Way(Operation.READ, KVGrpc.getRangeMethod(), "key: 'a' range_end: 'z'"),
			new Way(Operation.READ, KVGrpc.getRangeStreamMethod(), "key: 's/7'"),
			new Way(Operation.READ, KVGrpc.getTxnMethod(), "compare { key: 's/7' }"),
			new Way(Operation.READ, KVGrpc.getPutMethod(), "key: 's/7' prev_kv: true"),
			new Way(Operation.READ, KVGrpc.getDeleteRangeMethod(), "key: 's/7' prev_kv: true"),
			new Way(Operation.READ, ElectionGrpc.getLeaderMethod(), "name: 's'"),
			new Way(Operation.READ, ElectionGrpc.getObserveMethod(), "name: 's'"),
			new Way(Operation.READ, LeaseGrpc.getLeaseTimeToLiveMethod(), "ID: 7 keys: true"),
			new Way(Operation.READ, MaintenanceGrpc.getSnapshotMethod(), ""),
			new Way(Operation.PUT, KVGrpc.getPutMethod(), "key: 's/7'"),
			new Way(Operation.PUT, KVGrpc.getTxnMethod(),
					"success { request_txn { compare { key: 'x' version: 9 }"
							+ " failure { request_put { key: 's/7' } } } }"),
			new Way(Operation.PUT, ElectionGrpc.getProclaimMethod(), "leader { name: 'own' key: 's/7' rev: 2 }"),
			new Way(Operation.PUT, ElectionGrpc.getCampaignMethod(), "name: 's' lease: 7"),
			new Way(Operation.PUT, LockGrpc.getLockMethod(), "name: 's' lease: 7"),
			new Way(Operation.DELETE, KVGrpc.getDeleteRangeMethod(), "key: 's/7' range_end: '\\0'"),
			new Way(Operation.DELETE, LockGrpc.getUnlockMethod(), "key: 's/7'"),
			new Way(Operation.DELETE, ElectionGrpc.getResignMethod(), "leader { name: 'own' key: 's/7' rev: 2 }"),
			new Way(Operation.DELETE, LeaseGrpc.getLeaseRevokeMethod(), "ID: 7"),
			new Way(Operation.ATTACH, KVGrpc.getPutMethod(), "key: 's/7' ignore_value: true lease: 7"),
			new Way(Operation.USE_LEASE, KVGrpc.getPutMethod(), "key: 'own/x' lease: 7"),
			new Way(Operation.USE_LEASE, LockGrpc.getLockMethod(), "name: 'own' lease: 7"),
			new Way(Operation.USE_LEASE, LeaseGrpc.getLeaseKeepAliveMethod(), "ID: 7"));

	@Test
	void aGuardProtectsItsKeysFromEveryKindOfRequest() {
		List<KvGuard> guards = List.of((effect) -> !effect.reads("s/") && !effect.writes("s/"),
				(effect) -> effect.isWithin("own/", "x"));
		for (KvGuard guard : guards) {
			try (AuthServer server = open(KvInterceptors.guard(guard))) {
				assertThat(WAYS).allSatisfy((way) -> assertThat(way.call(server)).isEqualTo(DENIED));
				assertThat(server.server().status().revision()).isEqualTo(2);
				assertThat(call(server, LeaseGrpc.getLeaseGrantMethod(), "ID: 8 TTL: 600")).isEqualTo("OK");
				assertThat(call(server, LockGrpc.getLockMethod(), "name: 'own' lease: 8")).isEqualTo("OK");
				assertThat(call(server, LeaseGrpc.getLeaseKeepAliveMethod(), "ID: 8")).isEqualTo("OK");
				assertThat(call(server, LeaseGrpc.getLeaseRevokeMethod(), "ID: 8")).isEqualTo("OK");
			}
		}
	}

	@ParameterizedTest
	@CsvSource({ "Range, READ", "Put, PUT", "DeleteRange, DELETE", "DeleteRange, ATTACH" })
	void denyingAMethodDeniesAllRequestsWithTheSameEffect(String method, Operation operation) {
		try (AuthServer server = open(KvInterceptors.deny(List.of("etcdserverpb.KV/" + method)))) {
			assertThat(WAYS).filteredOn((way) -> way.operation == operation)
				.isNotEmpty()
				.allSatisfy((way) -> assertThat(way.call(server)).isEqualTo(DENIED));
			assertThat(server.server().status().revision()).isEqualTo(2);
			assertThat(call(server, LeaseGrpc.getLeaseKeepAliveMethod(), "ID: 7")).isEqualTo("OK");
		}
	}

	@Test
	void aLockGrantsNoLeaseIfThatIsDenied() {
		try (AuthServer server = open(KvInterceptors.deny(List.of("etcdserverpb.Lease/LeaseGrant")))) {
			assertThat(call(server, LockGrpc.getLockMethod(), "name: 'own'")).isEqualTo(DENIED);
			assertThat(call(server, LockGrpc.getLockMethod(), "name: 'own' lease: 7")).isEqualTo("OK");
		}
	}

	@Test
	void aGuardSeesTheUserAndAdministration() {
		AtomicBoolean active = new AtomicBoolean();
		KvGuard guard = (effect) -> !active.get() || (effect.user().equals("root") && effect.isWithin(""));
		try (AuthServer server = open(KvInterceptors.guard(guard))) {
			server.enable();
			active.set(true);
			Channel root = server.login("root");
			assertThat(call(root, KVGrpc.getPutMethod(), "key: 'k' value: '12'")).isEqualTo("OK");
			assertThat(call(root, KVGrpc.getCompactMethod(), "revision: 2")).isEqualTo(DENIED);
			assertThat(call(server, KVGrpc.getPutMethod(), "key: 'k'")).isEqualTo(DENIED);
			assertThat(call(server.with("old.1"), KVGrpc.getPutMethod(), "key: 'k'")).endsWith("invalid auth token");
		}
	}

	@Test
	void onlyTheRefusedWatcherOfAStreamEnds() throws Exception {
		try (AuthServer server = open(KvInterceptors.guard((effect) -> !effect.reads("s/")))) {
			BlockingClientCall<WatchRequest, WatchResponse> stream = WatchGrpc.newBlockingV2Stub(server.anonymous())
				.watch();
			stream.write(parse(WatchGrpc.getWatchMethod(), "create_request { key: 'own' }"));
			stream.write(parse(WatchGrpc.getWatchMethod(), "create_request { range_end: '\\0' start_revision: 1 }"));
			assertThat(stream.read().getCanceled()).isFalse();
			assertThat(stream.read().getCancelReason())
				.isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
			put(server, "own", 0);
			assertThat(stream.read().getEvents(0).getKv().getKey().toStringUtf8()).isEqualTo("own");
		}
	}

	@Test
	void aRevocationThatIsHeldBackIsJudgedByTheLaterKeys() throws Exception {
		String name = UUID.randomUUID().toString();
		ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
		try (KvServer server = KvServer
			.open(KvServerOptions.builder().port(Loopback.PORT).inProcessName(name).build())) {
			server.listen(KvServerExtensions.builder()
				.interceptors(List.of(KvInterceptors.guard((effect) -> !effect.writes(""))))
				.build());
			assertThat(call(channel, LeaseGrpc.getLeaseGrantMethod(), "ID: 7 TTL: 600")).isEqualTo("OK");
			var streamed = LeaseGrpc.getLeaseRevokeMethod()
				.toBuilder()
				.setType(MethodDescriptor.MethodType.BIDI_STREAMING)
				.build();
			var held = ClientCalls.blockingBidiStreamingCall(channel, streamed, CallOptions.DEFAULT);
			held.write(parse(LeaseGrpc.getLeaseRevokeMethod(), "ID: 7"));
			assertThat(call(channel, LeaseGrpc.getLeaseKeepAliveMethod(), "ID: 7")).isEqualTo("OK");
			server.store().put(parse(KVGrpc.getPutMethod(), "key: 'k' lease: 7")).join();
			held.halfClose();
			assertThatException().isThrownBy(held::read).withMessage(DENIED);
		}
		finally {
			channel.shutdownNow();
		}
	}

	@Test
	void aRevocationFailsIfAKeyIsAttachedAfterItWasAllowed() {
		CompletableFuture<AuthServer> opened = new CompletableFuture<>();
		try (AuthServer server = open(KvInterceptors.guard((effect) -> {
			boolean allowed = !effect.writes("t/");
			put(opened.join(), "t/1", 7);
			return allowed;
		}))) {
			opened.complete(server);
			assertThat(call(server, LeaseGrpc.getLeaseRevokeMethod(), "ID: 7"))
				.isEqualTo("UNAVAILABLE: " + EtcdError.LEASE_KEYS_CHANGED.text());
			assertThat(call(server, LeaseGrpc.getLeaseRevokeMethod(), "ID: 7")).isEqualTo(DENIED);
		}
	}

	@Test
	void theAuditLogHasTheKeyAndRevisionOfEveryKindOfWrite() {
		for (Way way : WAYS) {
			try (Logged logged = new Logged(CallAudit.CATEGORY); AuthServer server = open(KvInterceptors.audit())) {
				assertThat(way.call(server)).isEqualTo("OK");
				if (server.server().status().revision() > 2 && way.operation != Operation.USE_LEASE) {
					assertThat(logged.lines()).singleElement()
						.asString()
						.containsPattern(" (put|delete)=\"s/7\".* status=OK revision=3$");
				}
			}
		}
	}

	@Test
	void theAuditLogHasTheKeysThatLocksAndElectionsChoose() {
		try (Logged logged = new Logged(CallAudit.CATEGORY); AuthServer server = open(KvInterceptors.audit())) {
			call(server, LockGrpc.getLockMethod(), "name: 'a'");
			call(server, ElectionGrpc.getCampaignMethod(), "name: 'b'");
			assertThat(logged.lines()).hasSize(2)
				.allMatch((line) -> line.matches(".* put=\"[ab]/[0-9a-f]+\" status=OK revision=[34]"));
		}
	}

	@Test
	void noKeyPushesAnotherOutOfTheAuditLog() {
		String padding = "\\001".repeat(520);
		StringBuilder txn = new StringBuilder("success { request_range { key: '" + padding + "' } }");
		List<String> expected = new ArrayList<>(List.of("put=\"last\""));
		for (int i = 100; i < 200; i++) {
			txn.append("success { request_put { key: '").append(padding).append(i).append("' } }");
			expected.add("(bytes=523,sha256=" + Hashing.sha256()
				.hashString("\1".repeat(520) + i, StandardCharsets.UTF_8)
				.toString()
				.substring(0, 16));
		}
		txn.append("success { request_put { key: 'last' } } failure { request_put { key: 'skipped' } }");
		try (Logged logged = new Logged(CallAudit.CATEGORY); AuthServer server = open(KvInterceptors.audit())) {
			call(server, KVGrpc.getTxnMethod(), txn.toString());
			assertThat(logged.lines())
				.allSatisfy((line) -> assertThat(line).hasSizeLessThan(8_192).endsWith("status=OK revision=3"));
			assertThat(logged.lines().toString()).contains(expected).doesNotContain("skipped");
			server.enable();
			logged.clear();
			call(server, KVGrpc.getTxnMethod(), txn.toString());
			assertThat(logged.lines()).singleElement().asString().endsWith(" ... status=INVALID_ARGUMENT");
		}
	}

	@Test
	void theKeysOfALargeLeaseAreOneRange() {
		try (Logged logged = new Logged(CallAudit.CATEGORY); AuthServer server = open(KvInterceptors.audit())) {
			IntStream.range(0, 1_000).forEach((i) -> put(server, "a/" + i, 7));
			call(server, LeaseGrpc.getLeaseRevokeMethod(), "ID: 7");
			assertThat(logged.lines()).singleElement()
				.asString()
				.contains("ID=7 delete=\"a/0\"..\"s/7\\x00\" status=OK");
		}
	}

	@Test
	void aWriteWithoutPermissionIsNotLogged() {
		try (AuthServer server = open()) {
			server.addUser("alice");
			server.enable();
			Channel alice = server.login("alice");
			LongSupplier index = () -> MaintenanceGrpc.newBlockingStub(alice)
				.status(StatusRequest.getDefaultInstance())
				.getRaftIndex();
			long before = index.getAsLong();
			assertThat(WAYS).allSatisfy((way) -> assertThat(way.call(server)).isNotEqualTo("OK"));
			assertThat(call(server, KVGrpc.getTxnMethod(), "success { request_txn { } }"))
				.endsWith("user name is empty");
			assertThat(call(server, AuthGrpc.getRoleAddMethod(), "name: 'r'")).endsWith("user name is empty");
			assertThat(call(alice, AuthGrpc.getAuthDisableMethod(), "")).isEqualTo(DENIED);
			assertThat(call(alice, KVGrpc.getPutMethod(), "key: 'k'")).isEqualTo(DENIED);
			assertThat(index.getAsLong()).isEqualTo(before);
		}
	}

	private static AuthServer open(ServerInterceptor... interceptors) {
		AuthServer server = AuthServer.open(KvServerExtensions.builder().interceptors(List.of(interceptors)).build());
		server.server().store().leaseGrant(parse(LeaseGrpc.getLeaseGrantMethod(), "ID: 7 TTL: 600")).join();
		put(server, "s/7", 7);
		return server;
	}

	private static void put(AuthServer server, String key, long lease) {
		server.server().store().put(parse(KVGrpc.getPutMethod(), "key: '" + key + "' lease: " + lease)).join();
	}

	private static String call(AuthServer server, MethodDescriptor<? extends Message, ?> method, String request) {
		return call(server.anonymous(), method, request);
	}

	/** Waits for the end of a unary call, or for the first response of a stream. */
	private static <Q extends Message> String call(Channel caller, MethodDescriptor<Q, ?> method, String request) {
		try {
			Iterator<?> responses = ClientCalls.blockingServerStreamingCall(caller, method, CallOptions.DEFAULT,
					parse(method, request));
			responses.next();
			assertThat(method.getType().serverSendsOneMessage() && responses.hasNext()).isFalse();
			return "OK";
		}
		catch (StatusRuntimeException | NoSuchElementException ex) {
			return String.valueOf(ex.getMessage());
		}
	}

	private static <Q extends Message> Q parse(MethodDescriptor<Q, ?> method, String text) {
		try {
			return TextFormat.parse(text,
					((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessageClass());
		}
		catch (TextFormat.ParseException ex) {
			throw new IllegalArgumentException(text, ex);
		}
	}

	private record Way(Operation operation, MethodDescriptor<? extends Message, ?> method, String request) {

		String call(AuthServer server) {
			return EffectTests.call(server, this.method, this.request);
		}

	}

}
