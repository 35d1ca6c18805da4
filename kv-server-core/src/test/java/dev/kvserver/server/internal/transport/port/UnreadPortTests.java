package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.ClosableChannel;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients that do not read large responses, and large requests, over real connections.
 */
@Tag("integration")
class UnreadPortTests {

	private static final String RANGE = "/etcdserverpb.KV/Range";

	private static final byte INITIAL_WINDOW_SIZE = 4;

	private static final int VALUE_BYTES = 1 << 20;

	private static final ByteString KEY = ByteString.copyFromUtf8("k");

	private static final byte[] REQUEST = RangeRequest.newBuilder().setKey(KEY).build().toByteArray();

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.store(StoreOptions.builder().blockCacheBytes(0).build())
		.port(Loopback.port().maxBufferedBytes(8 * VALUE_BYTES).build())
		.build());

	@BeforeEach
	void start() throws Exception {
		this.server.listen();
		this.server.store()
			.put(PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[VALUE_BYTES])).build())
			.get();
	}

	@AfterEach
	void close() {
		this.server.close();
	}

	/** Behind a proxy, further calls of the connection are those of other clients. */
	@Test
	void responsesThatAreNotReadDoNotHoldBackOtherCallsOfTheConnection() throws IOException {
		try (RawHttp2 proxy = new RawHttp2(this.server.port())) {
			window(proxy, 0);
			for (int i = 0; i < 5; i++) {
				ask(proxy, i);
			}
			await("more than half of the memory").until(() -> sentBytes() >= 5 * VALUE_BYTES);
			ask(proxy, 5).frame(RawHttp2.WINDOW_UPDATE, 0, 11, (byte) 1, (byte) 0, (byte) 0, (byte) 0);
			assertThat(proxy.outcome(11).status()).isEqualTo("0 ");
			window(proxy, 127);
			for (int ended = 0; ended < 5;) {
				RawHttp2.Frame frame = requireNonNull(proxy.read());
				assertThat(frame.type()).isNotEqualTo(RawHttp2.RST_STREAM);
				if (frame.type() == RawHttp2.HEADERS && proxy.decode(frame).containsKey("grpc-status")) {
					ended++;
				}
			}
		}
	}

	/**
	 * Three of them have all memory for requests. A small call needs none, and a large
	 * one gets theirs.
	 */
	@Test
	void incompleteRequestsDoNotHoldBackOtherCallsOfTheConnection() throws Exception {
		try (RawHttp2 proxy = new RawHttp2(this.server.port())) {
			for (int stream = 1; stream < 40; stream += 2) {
				proxy.call(stream, RANGE)
					.frame(RawHttp2.DATA, 0, stream, RawHttp2.delimitedHead(VALUE_BYTES / 2 + 100_000));
			}
			assertThat(ask(proxy, 20).outcome(41).status()).isEqualTo("0 ");
			PutRequest put = PutRequest.newBuilder()
				.setKey(KEY)
				.setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
				.build();
			try (ClosableChannel channel = new ClosableChannel(
					NettyChannelBuilder.forAddress("localhost", this.server.port()).usePlaintext().build())) {
				// If this process stalls during the upload, the put is ended like the
				// others.
				await("the put").ignoreException(StatusRuntimeException.class)
					.untilAsserted(() -> assertThat(KVGrpc.newBlockingStub(channel)
						.withDeadlineAfter(60, TimeUnit.SECONDS)
						.put(put)
						.getHeader()
						.getRevision()).isEqualTo(3));
			}
		}
	}

	/**
	 * Together they need more memory than there is, and the client reads all responses.
	 */
	@Test
	void manyLargeRequestsAllSucceed() throws Exception {
		PutRequest put = PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[150_000])).build();
		try (ClosableChannel channel = new ClosableChannel(
				NettyChannelBuilder.forAddress("localhost", this.server.port()).usePlaintext().build())) {
			List<ListenableFuture<PutResponse>> responses = new ArrayList<>();
			for (int i = 0; i < 60; i++) {
				responses.add(KVGrpc.newFutureStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS).put(put));
			}
			for (ListenableFuture<PutResponse> response : responses) {
				assertThat(response.get().getHeader().getRevision()).isPositive();
			}
		}
	}

	/** Each client has sent a part of its request when the memory is exhausted. */
	@Test
	void largeRequestsOfManyClientsAllSucceed() throws Exception {
		PutRequest put = PutRequest.newBuilder()
			.setKey(KEY)
			.setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
			.build();
		List<ManagedChannel> channels = new ArrayList<>();
		List<ListenableFuture<PutResponse>> responses = new ArrayList<>();
		for (int i = 0; i < 12; i++) {
			channels.add(NettyChannelBuilder.forAddress("localhost", this.server.port()).usePlaintext().build());
			responses.add(KVGrpc.newFutureStub(channels.get(i)).withDeadlineAfter(60, TimeUnit.SECONDS).put(put));
		}
		for (ListenableFuture<PutResponse> response : responses) {
			assertThat(response.get().getHeader().getRevision()).isPositive();
		}
		channels.forEach(ManagedChannel::shutdownNow);
	}

	/** Responses are counted when they start to wait for the client. */
	private double sentBytes() {
		return requireNonNull(ServerInternals.of(this.server).metric("etcd_network_client_grpc_sent_bytes_total"))
			.samples()
			.stream()
			.mapToDouble((sample) -> sample.value())
			.sum();
	}

	private static RawHttp2 ask(RawHttp2 client, int call) throws IOException {
		return client.call(2 * call + 1, RANGE).message(2 * call + 1, REQUEST, true);
	}

	private static void window(RawHttp2 client, int highest) throws IOException {
		client.frame(RawHttp2.SETTINGS, 0, 0, (byte) 0, INITIAL_WINDOW_SIZE, (byte) highest, (byte) 0, (byte) 0,
				(byte) 0);
	}

}
