package dev.kvserver.conformance.attack;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.attack.HeldState.Stall;
import dev.kvserver.conformance.attack.HeldState.Variant;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.conformance.process.TraefikProcess;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Behind a proxy, all clients share one connection to the server. What one of them does
 * must not affect the calls and streams of the others. {@code -Dkv.candidate=etcd} shows
 * that it does not with etcd.
 */
@Tag("more-clients")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class ProxyTests {

	private static final int MEGABYTES = 20;

	private static final RangeRequest RANGE = RangeRequest.newBuilder()
		.setKey(ByteString.copyFromUtf8("range/"))
		.setRangeEnd(ByteString.copyFromUtf8("range0"))
		.build();

	private final ServerUnderTest server = System.getProperty("kv.candidate", "ours").equals("etcd")
			? new EtcdProcess(EtcdBinary.reference())
			: new OursProcess(true, Duration.ofMinutes(10), "simple").withHeap("256m");

	private final List<Connection> connections = new ArrayList<>();

	private TraefikProcess proxy;

	private WatchingBystander bystander;

	@BeforeAll
	void start() {
		this.server.start();
		try (Bystander client = new Bystander(this.server.port())) {
			for (int i = 0; i < MEGABYTES; i++) {
				client.putLarge("range/" + i, 1 << 20);
			}
		}
	}

	/** A new proxy has a new connection to the server. */
	@BeforeEach
	void startProxy() {
		this.proxy = new TraefikProcess(this.server.port());
		this.proxy.start();
		this.bystander = new WatchingBystander(connect());
	}

	@AfterEach
	void closeProxy() {
		this.connections.forEach(Connection::close);
		this.connections.clear();
		this.proxy.close();
	}

	@AfterAll
	void close() {
		List<String> log = this.server.output();
		this.server.close();
		assertThat(log).noneMatch(Vitals::isFailure);
	}

	/** Eight ranges need more memory than the server has for responses. */
	@ParameterizedTest
	@ValueSource(ints = { 2, 8 })
	void clientsThatStopReadingARangeDoNotBlockOthers(int clients) throws Exception {
		for (int i = 0; i < clients; i++) {
			stall(KVGrpc.getRangeMethod(), RANGE);
			this.bystander.check();
		}
		assertThatOthersAreServed();
	}

	@Test
	void stalledWatchesDoNotBlockOthers() throws Exception {
		WatchCreateRequest.Builder history = WatchCreateRequest.newBuilder()
			.setKey(RANGE.getKey())
			.setRangeEnd(RANGE.getRangeEnd())
			.setStartRevision(1);
		for (int i = 0; i < 40; i++) {
			stall(WatchGrpc.getWatchMethod(), WatchRequest.newBuilder().setCreateRequest(history).build());
		}
		assertThatOthersAreServed();
	}

	@Test
	void stalledSnapshotsAndStreamsOfRangesDoNotBlockOthers() throws Exception {
		for (int i = 0; i < 4; i++) {
			stall(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
			stall(KVGrpc.getRangeStreamMethod(), RANGE);
		}
		assertThatOthersAreServed();
	}

	@Test
	void incompleteRequestsDoNotBlockOthers() throws Exception {
		Variant variant = new Variant(10, 10, 1_400_000, false, false, Stall.SOCKET, "");
		try (HoldingClient client = new HoldingClient(HeldCalls.INCOMPLETE_MESSAGE, variant, this.proxy.port())) {
			client.awaitHeld(Duration.ofMinutes(1), this.bystander::check);
			assertThatOthersAreServed();
		}
	}

	/** More than {@code max-resets}, beyond which the proxy would get a GOAWAY. */
	@Test
	void canceledCallsDoNotEndThoseOfOthers() throws Exception {
		Connection connection = connect();
		WatchRequest watch = WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(RANGE.getKey()))
			.build();
		for (int round = 0; round < 120; round++) {
			List<Unread<WatchRequest, WatchResponse>> calls = new ArrayList<>();
			for (int i = 0; i < 100; i++) {
				calls.add(new Unread<>(connection, WatchGrpc.getWatchMethod(), watch));
			}
			for (Unread<WatchRequest, WatchResponse> call : calls) {
				assertThat(call.begun.get(60, TimeUnit.SECONDS)).isEqualTo(Status.OK);
				call.call.cancel("Not needed", null);
			}
		}
		assertThatOthersAreServed();
	}

	@Test
	void malformedCallsDoNotEndThoseOfOthers() throws Exception {
		List<List<String>> fields = List.of(List.of("large", "x".repeat(70_000)), List.of("large", "x".repeat(500_000)),
				List.of("grpc-timeout", "never"), List.of("grpc-encoding", "unknown"), List.of("odd-bin", "*"),
				List.of("content-length", "1"), List.of("host", "other"));
		List<byte[]> bodies = List.of(Frames.delimited(new byte[] { -1 }), Frames.delimited(new byte[3 << 20]),
				new byte[] { 1, 0, 0, 0, 1, 0 }, new byte[] { 7, -1, -1, -1, -1 }, new byte[] { 0, 0 },
				new byte[50_000]);
		for (List<String> field : fields) {
			send(Frames.head(Http2Attacks.RANGE, field.toArray(String[]::new)),
					Frames.delimited(Http2Attacks.rangeOfLarge()));
		}
		for (byte[] body : bodies) {
			send(Frames.head(Http2Attacks.RANGE), body);
		}
		send(Frames.block(":method", "POST", ":scheme", "http", ":path", "/v3/kv/range", ":authority", "test"),
				new byte[1]);
		assertThatOthersAreServed();
	}

	private void send(byte[] head, byte[] body) throws SSLException {
		HeldState state = new HeldState("malformed", HeldState.Ports.CLIENT, HeldState.Layer.CALL, true,
				(variant) -> new HeldState.Script((stream) -> head, body, true));
		try (HoldingClient client = new HoldingClient(state, new Variant(1, 20, 0, false, false, Stall.SOCKET, ""),
				this.proxy.port())) {
			client.awaitHeld(Duration.ofMinutes(1), this.bystander::check);
		}
	}

	/**
	 * Starts a call of a new client that reads nothing, and blocks until its response
	 * begins.
	 */
	private <Q, A> void stall(MethodDescriptor<Q, A> method, Q request) throws Exception {
		new Unread<>(connect(), method, request).begun.get(60, TimeUnit.SECONDS);
	}

	/** The streams that were open continue, and a new client can write and read much. */
	private void assertThatOthersAreServed() {
		this.bystander.check();
		Connection connection = connect();
		try (WatchingBystander client = new WatchingBystander(connection)) {
			PutRequest put = SmallHeapTests.put("new", ByteString.copyFrom(new byte[1 << 20])).getRequestPut();
			assertThat(connection.run(Call.of(KVGrpc.getPutMethod(), put)).text()).isEmpty();
			Outcome range = connection.run(Call.of(KVGrpc.getRangeMethod(), RANGE));
			assertThat(range.text()).isEmpty();
			assertThat(((RangeResponse) range.message()).getKvsCount()).isEqualTo(MEGABYTES);
			client.check();
		}
		this.bystander.check();
	}

	private Connection connect() {
		Connection connection = new Connection(this.proxy.port());
		this.connections.add(connection);
		return connection;
	}

	/** A call whose responses are not read. */
	private static final class Unread<Q, A> extends ClientCall.Listener<A> {

		private final ClientCall<Q, A> call;

		/** Completes with OK when the response begins, or with the status of the call. */
		private final CompletableFuture<Status> begun = new CompletableFuture<>();

		Unread(Connection connection, MethodDescriptor<Q, A> method, Q request) {
			this.call = connection.channel().newCall(method, CallOptions.DEFAULT);
			this.call.start(this, new Metadata());
			this.call.sendMessage(request);
			if (method.getType().clientSendsOneMessage()) {
				this.call.halfClose();
			}
		}

		@Override
		public void onHeaders(Metadata headers) {
			this.begun.complete(Status.OK);
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			this.begun.complete(status);
		}

	}

}
