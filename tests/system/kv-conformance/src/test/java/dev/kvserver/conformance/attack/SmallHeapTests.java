package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.conformance.watch.WatchConnection;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.testing.LeakCheck;
import io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Valid requests that need more memory or more files than the server has, alone or
 * together. Its JVM exits if the heap is full, so if the server still responds, this has
 * not happened.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("more-integration")
class SmallHeapTests {

	private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";

	/** Long, so that fewer keys fill the heap. */
	private static final String KEY = "key/%07d/" + "x".repeat(400);

	private static final int OPERATIONS = 128;

	private static final int CALLS = 32;

	private static final int MEGABYTE = 1 << 20;

	private final OursProcess server = server("128m");

	@SuppressWarnings("NullAway.Init")
	private LeakCheck leaks;

	@BeforeAll
	void start() {
		this.server.start();
		this.leaks = this.server.leakCheck();
	}

	@AfterAll
	void close() {
		try (this.server) {
			this.leaks.assertNothingIsLeft();
		}
	}

	@Test
	void keysAreRefusedBeforeTheyFillTheHeap() {
		try (OursProcess own = server("104m")) {
			own.start();
			long keys = fillUp(own);
			own.kill();
			own.start();
			assertCanBeEmptied(own, keys);
		}
	}

	private static OursProcess server(String heap) {
		return new OursProcess(true, Duration.ofMinutes(10), "simple").withHeap(heap);
	}

	private static long fillUp(OursProcess server) {
		try (Connection connection = new Connection(server.port())) {
			long keys = fill(connection, Integer.MAX_VALUE, ByteString.EMPTY);
			assertThat(keys).isGreaterThan(50_000);
			assertThat(status(connection).getErrorsList()).hasSize(1);
			return keys;
		}
	}

	private static void assertCanBeEmptied(OursProcess server, long keys) {
		try (Connection connection = new Connection(server.port())) {
			assertThat(count(connection)).isEqualTo(keys);
			for (int part = 0; part < 40; part++) {
				assertThat(delete(connection, "key/%04d".formatted(part))).isEqualTo(1_000);
			}
			CompactionRequest compaction = CompactionRequest.newBuilder()
				.setRevision(status(connection).getHeader().getRevision())
				.setPhysical(true)
				.build();
			assertThat(connection.run(Call.of(KVGrpc.getCompactMethod(), compaction)).isOk()).isTrue();
			assertThat(status(connection).getErrorsList()).isEmpty();
			assertThat(fill(connection, OPERATIONS, ByteString.EMPTY)).isEqualTo(OPERATIONS);
		}
	}

	/** The keys are short, so deleting them needs more memory than they do. */
	@Test
	void allKeysOfALeaseCanBeDeletedAtOnce() {
		try (OursProcess own = server("64m")) {
			own.start();
			try (Connection connection = new Connection(own.port())) {
				LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build();
				assertThat(connection.run(Call.of(LeaseGrpc.getLeaseGrantMethod(), grant)).isOk()).isTrue();
				assertThat(fill(connection, Integer.MAX_VALUE, SmallHeapTests::withLease)).isGreaterThan(20_000);
				LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(7).build();
				assertThat(connection.run(Call.of(LeaseGrpc.getLeaseRevokeMethod(), revoke)).text()).isEmpty();
				assertThat(count(connection)).isZero();
			}
		}
	}

	@Test
	void leaseWithLongKeysIsRevokedAndLargeRolesAreRefused() {
		try (OursProcess own = server("128m").withPeerPort()) {
			own.start();
			try (Connection connection = new Connection(own.port())) {
				assertRolesAreLimited(connection);
				LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build();
				assertThat(connection.run(Call.of(LeaseGrpc.getLeaseGrantMethod(), grant)).isOk()).isTrue();
				for (int i = 0; i < 160; i++) {
					PutRequest put = PutRequest.newBuilder().setKey(longKey(i)).setLease(7).build();
					assertThat(connection.run(Call.of(KVGrpc.getPutMethod(), put)).text()).isIn("", NO_SPACE);
				}
				assertThat(count(connection)).isGreaterThan(100);
				LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(7).build();
				assertThat(connection.run(Call.of(LeaseGrpc.getLeaseRevokeMethod(), revoke)).text()).isEmpty();
			}
			own.kill();
			own.start();
			try (Connection connection = new Connection(own.port())) {
				assertThat(count(connection)).isZero();
			}
		}
	}

	private static void assertRolesAreLimited(Connection connection) {
		AuthRoleAddRequest role = AuthRoleAddRequest.newBuilder().setName("role").build();
		assertThat(connection.run(Call.of(AuthGrpc.getRoleAddMethod(), role)).isOk()).isTrue();
		List<CompletableFuture<Outcome>> grants = IntStream.range(0, 100)
			.mapToObj((i) -> AuthRoleGrantPermissionRequest.newBuilder()
				.setName("role")
				.setPerm(Permission.newBuilder().setKey(longKey(i)))
				.build())
			.map((grant) -> connection.start(Call.of(AuthGrpc.getRoleGrantPermissionMethod(), grant)))
			.toList();
		assertThat(grants.stream().map((grant) -> Connection.join(grant).text())).containsOnly("", NO_SPACE);
		AuthRoleDeleteRequest delete = AuthRoleDeleteRequest.newBuilder().setRole("role").build();
		assertThat(connection.run(Call.of(AuthGrpc.getRoleDeleteMethod(), delete)).isOk()).isTrue();
		assertThat(connection.run(Call.of(AuthGrpc.getRoleAddMethod(), role)).isOk()).isTrue();
	}

	private static ByteString longKey(int number) {
		return ByteString.copyFromUtf8("key/" + number + "x".repeat(200_000));
	}

	private static RequestOp withLease(int number) {
		PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key/" + number)).setLease(7);
		return RequestOp.newBuilder().setRequestPut(put).build();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void connectionsLeaveFilesForTheLog(boolean peerPort) throws IOException {
		List<Socket> idle = new ArrayList<>();
		try (OursProcess own = (peerPort ? server("128m").withPeerPort() : server("128m")).withFiles(500)) {
			own.start();
			try (Connection connection = new Connection(own.port())) {
				assertThat(count(connection)).isZero();
				for (int i = 0; i < 600; i++) {
					idle.add(new Socket(InetAddress.getLoopbackAddress(), peerPort ? own.peerPort() : own.port()));
				}
				// More data than the first files of the log can contain.
				for (int i = 0; i < 4; i++) {
					PutRequest put = put("key/" + i, ByteString.copyFrom(new byte[MEGABYTE])).getRequestPut();
					assertThat(connection.run(Call.of(KVGrpc.getPutMethod(), put)).text()).isEmpty();
				}
				assertThat(count(connection)).isEqualTo(4);
			}
		}
		finally {
			for (Socket socket : idle) {
				socket.close();
			}
		}
	}

	@Test
	void responsesNeverFillTheHeap() {
		try (Connection connection = new Connection(this.server.port())) {
			long keys = fill(connection, 40_000, ByteString.copyFrom(new byte[1_000]));
			RangeRequest most = all().setLimit(12_000).build();
			List<CompletableFuture<Outcome>> reads = IntStream.range(0, 4)
				.mapToObj((i) -> connection.start(Call.of(KVGrpc.getRangeMethod(), most)))
				.toList();
			assertThat(reads).allSatisfy((read) -> assertThat(Connection.join(read).text()).isEmpty());
			assertTooLarge(connection.run(Call.of(KVGrpc.getRangeMethod(), all().build())));
			TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(put("written", ByteString.EMPTY));
			for (int i = 1; i < OPERATIONS; i++) {
				txn.addSuccess(RequestOp.newBuilder().setRequestRange(all()));
			}
			assertTooLarge(connection.run(Call.of(KVGrpc.getTxnMethod(), txn.build())));
			assertThat(count(connection)).isEqualTo(keys);
		}
	}

	/** Together, the requests are larger than the memory for open calls. */
	@Test
	void largeRequestsThatAreSentAtOnceWaitInTheClient() {
		try (Connection connection = new Connection(this.server.port())) {
			RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[100_000])).build();
			List<CompletableFuture<Outcome>> calls = IntStream.range(0, 2_000)
				.mapToObj((i) -> connection.start(Call.of(KVGrpc.getRangeMethod(), request)))
				.toList();
			assertThat(calls.stream().map((call) -> Connection.join(call).text()).distinct()).containsExactly("");
		}
	}

	@Test
	void deletedValuesNeverFillTheHeap() {
		try (Connection connection = new Connection(this.server.port())) {
			ByteString value = ByteString.copyFrom(new byte[MEGABYTE]);
			for (int i = 0; i < 100; i++) {
				PutRequest put = put("large/" + i, value).getRequestPut();
				assertThat(connection.run(Call.of(KVGrpc.getPutMethod(), put)).isOk()).isTrue();
			}
			DeleteRangeRequest delete = deletion("large/").setPrevKv(true).build();
			assertTooLarge(connection.run(Call.of(KVGrpc.getDeleteRangeMethod(), delete)));
			assertThat(delete(connection, "large/")).isEqualTo(100);
		}
	}

	@Test
	void watchedKeysNeverFillTheHeap() {
		try (Connection connection = new Connection(this.server.port());
				WatchConnection watch = new WatchConnection(connection.channel())) {
			ByteString key = ByteString.copyFrom(new byte[MEGABYTE]);
			for (int i = 0; i < 94; i++) {
				ByteString own = key.concat(ByteString.copyFromUtf8("/" + i));
				watch.create(WatchCreateRequest.newBuilder().setKey(own).build());
			}
			assertThat(watch.await((response) -> response.getCreated(), 94, Duration.ofSeconds(60)))
				.as(() -> "the last response of a stream with the status " + watch.end())
				.isNotNull();
			assertThat(watch.take((response) -> response.getCanceled())).hasSize(90)
				.allMatch((response) -> response.getCancelReason()
					.equals("kvserver: the watches of this stream would take too much memory"));
			PutRequest put = put("watched", ByteString.EMPTY).getRequestPut();
			watch.create(WatchCreateRequest.newBuilder().setKey(put.getKey()).build());
			assertThat(connection.run(Call.of(KVGrpc.getPutMethod(), put)).isOk()).isTrue();
			assertThat(watch.await((response) -> response.getEventsCount() > 0, 1, Duration.ofSeconds(60))).isNotNull();
		}
	}

	/**
	 * Puts keys up to a maximum, or until a request is rejected. Returns their number.
	 */
	private static long fill(Connection connection, int maxKeys, ByteString value) {
		return fill(connection, maxKeys, (number) -> put(KEY.formatted(number), value));
	}

	private static long fill(Connection connection, int maxKeys, IntFunction<RequestOp> put) {
		long keys = 0;
		boolean refused = false;
		for (int next = 0; next < maxKeys && !refused;) {
			List<CompletableFuture<Outcome>> calls = new ArrayList<>();
			for (int i = 0; i < CALLS && next < maxKeys; i++) {
				TxnRequest.Builder txn = TxnRequest.newBuilder();
				for (int j = 0; j < OPERATIONS && next < maxKeys; j++) {
					txn.addSuccess(put.apply(next++));
				}
				calls.add(connection.start(Call.of(KVGrpc.getTxnMethod(), txn.build())));
			}
			for (Outcome outcome : calls.stream().map(Connection::join).toList()) {
				keys += outcome.isOk() ? ((TxnResponse) outcome.message()).getResponsesCount() : 0;
				refused |= !outcome.isOk();
				assertThat(outcome.text()).isIn("", NO_SPACE);
			}
		}
		return keys;
	}

	private static void assertTooLarge(Outcome outcome) {
		assertThat(outcome.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
		assertThat(outcome.text()).contains("more than the 20.3 MB");
	}

	private static long delete(Connection connection, String prefix) {
		Outcome outcome = connection.run(Call.of(KVGrpc.getDeleteRangeMethod(), deletion(prefix).build()));
		return ((DeleteRangeResponse) outcome.message()).getDeleted();
	}

	private static DeleteRangeRequest.Builder deletion(String prefix) {
		return DeleteRangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(prefix))
			.setRangeEnd(ByteString.copyFromUtf8(prefix + '\u007f'));
	}

	static RequestOp put(String key, ByteString value) {
		return RequestOp.newBuilder()
			.setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value))
			.build();
	}

	private static RangeRequest.Builder all() {
		return RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("key/"))
			.setRangeEnd(ByteString.copyFromUtf8("key0"));
	}

	static long count(Connection connection) {
		RangeRequest request = all().setCountOnly(true).build();
		return ((RangeResponse) connection.run(Call.of(KVGrpc.getRangeMethod(), request)).message()).getCount();
	}

	private static StatusResponse status(Connection connection) {
		return (StatusResponse) connection
			.run(Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()))
			.message();
	}

}
