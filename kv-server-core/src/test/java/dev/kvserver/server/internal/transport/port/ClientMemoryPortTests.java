package dev.kvserver.server.internal.transport.port;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPOutputStream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.transport.gateway.GatewayRoutes;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients that open much and leave it open, over real connections to etcd's services with
 * a limit of 4 MB.
 */
@Timeout(300)
@Tag("integration")
class ClientMemoryPortTests {

	private static final int LIMIT = 4 << 20;

	private static final String WATCH = "/etcdserverpb.Watch/Watch";

	private static final String HEALTH_WATCH = "/grpc.health.v1.Health/Watch";

	private static final String EVICTED = "14 kvserver: open connections, calls and watchers take too much memory";

	private static final ByteString LARGE = ByteString.copyFromUtf8("x".repeat(200_000));

	private final KvServerOptions options = KvServerOptions.builder().port(Loopback.PORT).build();

	private final Engine engine = Engine.open(this.options, new DataOpener(DiskOptions.DEFAULT), OwnLog.INSTANCE,
			() -> {
			});

	private final ClientMemoryLimiter memoryLimiter = new ClientMemoryLimiter(LIMIT, 0,
			() -> this.engine.auth().store().state().enabled());

	private final List<AutoCloseable> open = new ArrayList<>();

	/** The calls with the metadata {@code large-bin}, and its value. */
	private final Map<ServerCall<?, ?>, WeakReference<byte[]>> largeCalls = new ConcurrentHashMap<>();

	private final KvPort port = open();

	private KvPort open() {
		List<ServerServiceDefinition> services = new ArrayList<>(
				Services.forClients(this.options, this.engine, List::of).bind());
		services.add(new GrpcHealth(() -> false).bindService());
		List<ServerInterceptor> interceptors = new ArrayList<>(
				Services.interceptors(this.engine, List.of(), null, false));
		interceptors.add(0, new LargeCalls());
		GatewayRoutes gateway = new GatewayRoutes(GatewayRoutes.PREFIX, () -> KvPort.intercept(services, interceptors),
				2 << 20, this.engine.workers().gateway());
		KvPort opened = new KvPort(Loopback.PORT, new HttpRoutes(List.of(), List.of(gateway), () -> false, null),
				KvPort.intercept(services, interceptors), new CallMetrics(false),
				Http2Memory.ofClients(MemoryPlan.of(this.options), this.engine.memory()), this.memoryLimiter);
		opened.start();
		return opened;
	}

	@AfterEach
	void close() throws Exception {
		try (this.engine; this.port) {
			for (AutoCloseable each : this.open) {
				each.close();
			}
			await("all memory is free")
				.until(() -> this.memoryLimiter.bytes() == 0 && this.engine.memory().bytes() == 0);
		}
	}

	@Test
	void streamsThatOnlySendTheirHeadersAreEvictedAndOthersOfTheConnectionContinue() throws IOException {
		RawHttp2 proxy = connect();
		proxy.call(1, WATCH)
			.message(1, create(ByteString.copyFromUtf8("k")), false)
			.decode(proxy.await(RawHttp2.HEADERS));
		proxy.await(RawHttp2.DATA);
		for (int stream = 3; stream < 4_000; stream += 2) {
			proxy.call(stream, WATCH);
		}
		assertThat(firstStatus(proxy)).isEqualTo(EVICTED);
		byte[] put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build().toByteArray();
		proxy.call(4_001, "/etcdserverpb.KV/Put").message(4_001, put, true);
		RawHttp2.Frame frame = proxy.await(RawHttp2.DATA);
		while (frame.stream() != 1) {
			frame = proxy.await(RawHttp2.DATA);
		}
		assertThat(WatchResponse.parseFrom(frame.payload().substring(5)).getEventsCount()).isOne();
	}

	/**
	 * The name of a service, a lock and an election is field 1, as is the key of a watch
	 * within that.
	 */
	@ParameterizedTest
	@ValueSource(strings = { HEALTH_WATCH, "/v3electionpb.Election/Observe", WATCH })
	void requestsOfOpenCallsCountWithTheirDecompressedSize(String path) throws IOException {
		byte[] request = compressed(path.equals(WATCH) ? create(LARGE)
				: HealthCheckRequest.newBuilder().setServiceBytes(LARGE).build().toByteArray());
		RawHttp2 client = connect();
		for (int stream = 1; stream < 60; stream += 2) {
			client.call(stream, path, "grpc-encoding", "gzip")
				.frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream, request);
		}
		assertThat(firstStatus(client)).isEqualTo(EVICTED);
	}

	/** Tasks of the server reference calls, as this test does. */
	@Test
	void theMetadataOfAnEvictedCallIsReleased() throws IOException {
		RawHttp2 client = connect();
		for (int stream = 1; stream < 600; stream += 2) {
			client.call(stream, WATCH, "large-bin", "AAAA".repeat(3_000));
		}
		assertThat(firstStatus(client)).isEqualTo(EVICTED);
		await("the metadata is released").until(() -> {
			System.gc();
			return this.largeCalls.values().stream().anyMatch((value) -> value.refersTo(null));
		});
	}

	@Test
	void aRequestOfVeryManyFieldsIsRefusedBeforeItIsParsed() throws IOException {

		byte[] request = compressed(HexFormat.of().parseHex("7801".repeat(1_000_000)));
		RawHttp2 client = connect().call(1, "/etcdserverpb.KV/Range", "grpc-encoding", "gzip");
		assertThat(client.frame(RawHttp2.DATA, RawHttp2.END_STREAM, 1, request).outcome(1).status())
			.isEqualTo("3 etcdserver: request is too large");
	}

	@Test
	void anonymousClientsOnlyEvictAnonymousClients() throws Exception {
		String token = enableAuth();
		RawHttp2 proxy = connect();
		for (int stream = 1; stream < 1_000; stream += 2) {
			proxy.call(stream, WATCH, "token", token);
		}
		for (int stream = 1_001; stream < 1_800; stream += 2) {
			proxy.call(stream, WATCH, "token", "invalid.1");
		}
		proxy.call(2_001, "/grpc.health.v1.Health/Check").message(2_001, new byte[0], true);
		List<Integer> ended = new ArrayList<>();
		for (RawHttp2.Frame frame = proxy.await(RawHttp2.HEADERS); frame.stream() != 2_001; frame = proxy
			.await(RawHttp2.HEADERS)) {
			ended.add(frame.stream());
		}
		assertThat(ended).isNotEmpty().allMatch((stream) -> stream > 1_000);
	}

	/** Each connection keeps at least 40 KB, but for a different reason. */
	@ParameterizedTest
	@ValueSource(
			strings = { "GET / HTTP/1.1\r\nA: ", "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 59999\r\n\r\n",
					"POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: 99999\r\n\r\n{\"a\":\"" })
	void incompleteRequestsOverHttp1AreEvicted(String begin) throws IOException {
		for (int i = 0; i < 150; i++) {
			RawConnection client = new RawConnection(this.port.port());
			this.open.add(client);
			try {
				client.send(begin + "a".repeat(40_000));
			}
			catch (SocketException ex) {
				// It was evicted while it was sending.
			}
		}
		try (RawConnection last = new RawConnection(this.port.port())) {
			last.send("GET / HTTP/1.1\r\nHost: x\r\n\r\n").read();
		}
		catch (SocketException ex) {
			// All others were accepted before.
		}
		// What grows during an eviction is only noticed with the next growth.
		await("evictions")
			.until(() -> this.port.openConnections() < 120 && this.memoryLimiter.bytes() <= LIMIT + LIMIT / 8);
	}

	@Test
	void aHeadOfVeryManyHeadersIsRefused() throws IOException {
		try (RawConnection client = new RawConnection(this.port.port())) {
			assertThat(client.send("GET / HTTP/1.1\r\nHost: x\r\n" + "a:\r\n".repeat(500) + "\r\n")
				.readResponse()
				.status()).isEqualTo(431);
		}
	}

	@Test
	void aCancelledRequestNoLongerWaitsForMemory() throws IOException {
		ManagedChannel channel = channel();
		KVGrpc.newBlockingStub(channel)
			.put(PutRequest.newBuilder().setKey(LARGE.substring(0, 1)).setValue(LARGE).build());
		MemoryBudget budget = this.engine.memory();
		budget.take(budget.maxBytes());
		RawHttp2 client = connect();
		client.call(1, "/etcdserverpb.KV/Range")
			.message(1, RangeRequest.newBuilder().setKey(LARGE.substring(0, 1)).build().toByteArray(), true);
		await("it waits").until(() -> budget.waiting() == 1);
		client.close();
		await("it is forgotten").until(() -> budget.waiting() == 0);
		budget.release(budget.maxBytes());
	}

	private String enableAuth() {
		AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel());
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
		auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
		return auth.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build())
			.getToken();
	}

	private ManagedChannel channel() {
		ManagedChannel channel = NettyChannelBuilder.forAddress(this.port.addresses().get(0)).usePlaintext().build();
		this.open.add(channel::shutdownNow);
		return channel;
	}

	private RawHttp2 connect() throws IOException {
		RawHttp2 client = new RawHttp2(this.port.port());
		this.open.add(client);
		return client.frame(RawHttp2.SETTINGS, RawHttp2.ACK, 0);
	}

	static byte[] create(ByteString key) {
		return WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
			.build()
			.toByteArray();
	}

	static byte[] compressed(byte[] message) throws IOException {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream();
		try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
			gzip.write(message);
		}
		byte[] delimited = RawHttp2.delimited(bytes.toByteArray());
		delimited[0] = 1;
		return delimited;
	}

	private static String firstStatus(RawHttp2 client) throws IOException {
		Map<String, String> fields = Map.of();
		while (!fields.containsKey("grpc-status")) {
			fields = client.decode(client.await(RawHttp2.HEADERS));
		}
		return new RawHttp2.Outcome(fields, -1).status();
	}

	private final class LargeCalls implements ServerInterceptor {

		@Override
		public <Q, S> ServerCall.Listener<Q> interceptCall(ServerCall<Q, S> call, Metadata headers,
				ServerCallHandler<Q, S> next) {
			byte[] value = headers.get(Metadata.Key.of("large-bin", Metadata.BINARY_BYTE_MARSHALLER));
			if (value != null) {
				ClientMemoryPortTests.this.largeCalls.put(call, new WeakReference<>(value));
			}
			return next.startCall(call, headers);
		}

	}

}
