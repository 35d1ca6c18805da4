package dev.kvserver.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RangeStreamResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.serving.ClientPort;
import dev.kvserver.server.internal.engine.serving.EngineBackend;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress.Serves;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Requests and responses are counted until they are released, with clients that do not
 * read responses or do not complete requests.
 */
@Timeout(300)
@Tag("integration")
class ClientMemoryTests {

	private static final int SMALL_KEYS = 25_000;

	private static final RangeRequest ALL = RangeRequest.newBuilder()
		.setKey(ByteString.copyFromUtf8("k"))
		.setRangeEnd(ByteString.copyFromUtf8("l"))
		.build();

	private final List<AutoCloseable> open = new ArrayList<>();

	@AfterEach
	void close() throws Exception {
		for (int i = this.open.size() - 1; i >= 0; i--) {
			this.open.get(i).close();
		}
	}

	/** Small keys need several times their encoded size. */
	@Test
	void unreadResponseCounts() throws Exception {
		Server server = new Server(5 << 20);
		server.fill(SMALL_KEYS, 1);
		ClientCall<?, ?> unread = server.callWithoutReading(KVGrpc.getRangeMethod());
		assertThat(server.rangeWaitsUntil(() -> unread.cancel("enough", null))).isEqualTo(SMALL_KEYS);
	}

	@Test
	void unreadPartOfRangeStreamCounts() throws Exception {
		Server server = new Server(5 << 20);
		server.fill(SMALL_KEYS, 1);
		ClientCall<?, RangeStreamResponse> unread = server.callWithoutReading(KVGrpc.getRangeStreamMethod());
		assertThat(server.rangeWaitsUntil(() -> unread.cancel("enough", null))).isEqualTo(SMALL_KEYS);
	}

	@Test
	void unreadResponseOfGatewayCounts() throws Exception {
		Server server = new Server(20 << 20);
		server.fill(12, 1 << 20);
		Socket unread = server.socket("/v3/kv/range", "Content-Length: 33");
		unread.getOutputStream().write("{\"key\":\"aw==\",\"range_end\":\"bA==\"}".getBytes(StandardCharsets.US_ASCII));
		assertThat(unread.getInputStream().read()).isEqualTo('H');
		assertThat(server.rangeWaitsUntil(unread::close)).isEqualTo(12);
	}

	@Test
	void requestOfGatewayIsReleasedWithTrailingSpace() throws Exception {
		Server server = new Server(4 << 20);
		String body = "{\"key\":\"aw==\"}" + " ".repeat(100_000);
		Socket request = server.socket("/v3/kv/range", "Content-Length: " + body.length() + "\r\nConnection: close");
		request.getOutputStream().write(body.getBytes(StandardCharsets.US_ASCII));
		assertThat(new String(request.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
			.startsWith("HTTP/1.1 200");
		await("all memory is free").until(() -> server.engine.memory().bytes() == 0);
	}

	@Test
	void callsThatWaitForTheirTurnDoNotBlockOtherRequests() {
		Server server = new Server(4 << 20);
		ByteString value = ByteString.copyFrom(new byte[1_000_000]);
		for (int i = 1; i <= 12; i++) {
			LeaseGrantRequest lease = LeaseGrantRequest.newBuilder().setID(i).setTTL(600).build();
			LeaseGrpc.newBlockingStub(server.channel).leaseGrant(lease);
			CampaignRequest campaign = CampaignRequest.newBuilder()
				.setName(ByteString.copyFromUtf8("e"))
				.setLease(i)
				.setValue(value)
				.build();
			ListenableFuture<?> unused = ElectionGrpc.newFutureStub(server.connect()).campaign(campaign);
			int candidates = i;
			await("candidate " + i).until(() -> server.engine.store().view().keyCount() == candidates);
		}
		server.fill(1, 1_000_000);
		await("all memory is free").until(() -> server.engine.memory().bytes() == 0);
	}

	/** Ends a request that uses memory. */
	@FunctionalInterface
	private interface End {

		void run() throws IOException;

	}

	/** A server with little memory for its clients. */
	private final class Server {

		private final Engine engine;

		private final ClientPort clientPort;

		private final ManagedChannel channel;

		Server(int memoryBytes) {
			KvServerOptions options = KvServerOptions.builder()
				.maxTxnOps(SMALL_KEYS)
				.port(Loopback.port().maxBufferedBytes(memoryBytes).build())
				.build();
			this.engine = Engine.open(options, new DataOpener(DiskOptions.DEFAULT), OwnLog.INSTANCE, () -> {
			});
			ClientMemoryTests.this.open.add(this.engine);
			this.clientPort = new ClientPort(options, options.port(), KvServerExtensions.NONE, HttpModules.NONE,
					(urls) -> new EngineBackend(options, this.engine, KvServerExtensions.NONE, urls));
			ClientMemoryTests.this.open.add(this.clientPort);
			this.clientPort.open();
			this.channel = connect();
		}

		private ManagedChannel connect() {
			ManagedChannel connected = NettyChannelBuilder.forAddress("127.0.0.1", port())
				.usePlaintext()
				.maxInboundMessageSize(Integer.MAX_VALUE)
				.flowControlWindow(65_535)
				.build();
			ClientMemoryTests.this.open.add(connected::shutdownNow);
			return connected;
		}

		private int port() {
			return this.clientPort.addresses(Serves.ALL).get(0).getPort();
		}

		void fill(int keys, int valueBytes) {
			ByteString value = ByteString.copyFrom(new byte[valueBytes]);
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			for (int i = 0; i < keys; i++) {
				PutRequest put = PutRequest.newBuilder()
					.setKey(ByteString.copyFromUtf8("k" + i))
					.setValue(value)
					.build();
				if (valueBytes > 1) {
					KVGrpc.newBlockingStub(this.channel).put(put);
				}
				txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
			}
			if (valueBytes == 1) {
				KVGrpc.newBlockingStub(this.channel).txn(txn.build());
			}
		}

		/** Requests all keys, and waits until the response has begun. */
		<A> ClientCall<RangeRequest, A> callWithoutReading(MethodDescriptor<RangeRequest, A> method)
				throws InterruptedException {
			ClientCall<RangeRequest, A> call = connect().newCall(method, CallOptions.DEFAULT);
			CountDownLatch begun = new CountDownLatch(1);
			call.start(new ClientCall.Listener<>() {

				@Override
				public void onHeaders(Metadata headers) {
					begun.countDown();
				}

			}, new Metadata());
			call.sendMessage(ALL);
			call.halfClose();
			assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
			return call;
		}

		Socket socket(String path, String header) throws IOException {
			Socket socket = new Socket();
			ClientMemoryTests.this.open.add(socket);
			socket.setReceiveBufferSize(8192);
			socket.setSoTimeout(60_000);
			socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port()));
			String head = "POST " + path + " HTTP/1.1\r\nHost: x\r\n" + header + "\r\n\r\n";
			socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
			return socket;
		}

		/**
		 * Checks that another request waits for memory until the end, and returns its
		 * number of keys.
		 */
		int rangeWaitsUntil(End end) throws Exception {
			ListenableFuture<RangeResponse> other = KVGrpc.newFutureStub(this.channel).range(ALL);
			await("a request waits for memory").until(() -> this.engine.memory().waiting() == 1);
			end.run();
			int keys = other.get(60, TimeUnit.SECONDS).getKvsCount();
			await("all memory is free").until(() -> this.engine.memory().bytes() == 0);
			return keys;
		}

	}

}
