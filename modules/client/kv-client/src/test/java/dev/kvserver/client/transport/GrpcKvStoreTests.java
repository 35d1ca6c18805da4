package dev.kvserver.client.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Servers that do not respond, or return errors.
 */
class GrpcKvStoreTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final Duration SHORT = Duration.ofMillis(200);

	private static GrpcKvStoreBuilder builder(String... endpoints) {
		return GrpcKvStore.builder(List.of(endpoints))
			.requestTimeout(TIMEOUT)
			.retry(3, Duration.ofMillis(1), Duration.ofMillis(10));
	}

	@Test
	void serverWithoutAResponseCausesATimeout() throws IOException {
		try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
				GrpcKvStore store = builder("127.0.0.1:" + silent.getLocalPort()).requestTimeout(SHORT).build();
				KvClient client = KvClient.builder(store).build()) {
			assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> client.put("a", "1"));
			assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> store.get("a", SHORT));
		}
	}

	@Test
	void embeddedStoreWithoutAResponseCausesATimeout() {
		try (TestServer server = new TestServer()) {
			KvStore silent = new ForwardingStore(server.server().store()) {

				@Override
				public CompletableFuture<PutResponse> put(PutRequest request) {
					return new CompletableFuture<>();
				}

			};
			try (KvClient client = KvClient.builder(silent).requestTimeout(SHORT).build()) {
				assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> client.put("a", "1"));
			}
		}
	}

	@Test
	void readsAreRetriedAndWritesAreNot() throws Exception {
		try (Refusing refusing = new Refusing(Status.UNAVAILABLE.withDescription("not now"));
				GrpcKvStore store = builder(refusing.endpoint()).build()) {
			assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> store.get("a", TIMEOUT))
				.withMessage("not now");
			assertThat(refusing.ranges).hasValue(3);
			assertThatExceptionOfType(KvUnavailableException.class)
				.isThrownBy(() -> store.put("a", ByteString.EMPTY, TIMEOUT));
			assertThat(refusing.puts).hasValue(1);
			ByteString key = ByteString.copyFromUtf8("a");
			assertThat(store.txn(TxnRequest.newBuilder().addFailure(Requests.deleteOp(key)).build()))
				.failsWithin(TIMEOUT);
			assertThat(refusing.txns).hasValue(1);
			assertThat(store.txn(TxnRequest.newBuilder().addSuccess(Requests.getOp(key)).build())).failsWithin(TIMEOUT);
			assertThat(refusing.txns).hasValue(4);
		}
	}

	@Test
	void retriesCanBeDisabled() throws Exception {
		try (Refusing refusing = new Refusing(Status.UNAVAILABLE);
				GrpcKvStore store = builder(refusing.endpoint()).retry(1, Duration.ofMillis(1), Duration.ofMillis(1))
					.build()) {
			assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> store.get("a", TIMEOUT));
			assertThat(refusing.ranges).hasValue(1);
		}
	}

	@Test
	void otherErrorsAreReportedAsExceptionsOfGrpc() throws Exception {
		try (Refusing refusing = new Refusing(Status.DATA_LOSS.withDescription("strange"));
				GrpcKvStore store = builder(refusing.endpoint()).build()) {
			assertThatExceptionOfType(KvException.class).isThrownBy(() -> store.get("a", TIMEOUT))
				.withMessageContaining("strange");
			assertThat(refusing.ranges).hasValue(1);
		}
	}

	@Test
	void errorsOfEtcdAreRecognizedByTheirText() throws Exception {
		try (Refusing refusing = new Refusing(EtcdError.NO_SPACE.status());
				GrpcKvStore store = builder(refusing.endpoint()).build()) {
			assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> store.put("a", ByteString.EMPTY, TIMEOUT))
				.satisfies((ex) -> assertThat(ex.error()).isEqualTo(EtcdError.NO_SPACE));
		}
	}

	@Test
	void lostConnectionIsReportedAsUnavailable() {
		Status lost = Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());
		assertThat(CallFailures.of(lost)).isInstanceOf(KvUnavailableException.class);
	}

	@Test
	void callWaitsForAServerThatIsStarting() throws Exception {
		try (TestServer server = new TestServer();
				GrpcKvStore store = builder(server.endpoint()).build();
				KvClient client = KvClient.builder(store).build()) {
			server.server().stopListening();
			CompletableFuture<Long> revision = client.putAsync("a", ByteString.EMPTY);
			assertThat(revision).isNotDone();
			server.server().listen();
			assertThat(revision.get(30, TimeUnit.SECONDS)).isPositive();
		}
	}

	@Test
	void unreachableEndpointsAreIgnoredIfAnotherOneIsReachable() throws Exception {
		try (TestServer server = new TestServer();
				GrpcKvStore store = builder("127.0.0.1:1", "unknown.invalid:1", server.endpoint()).build()) {
			for (int i = 0; i < 10; i++) {
				assertThat(store.put("a", ByteString.EMPTY, TIMEOUT)).isPositive();
			}
		}
	}

	@Test
	void callsAreDistributedOverTheEndpoints() throws Exception {
		try (Refusing first = new Refusing(Status.DATA_LOSS);
				Refusing second = new Refusing(Status.DATA_LOSS);
				GrpcKvStore store = builder(first.endpoint(), second.endpoint()).build()) {
			while (first.puts.get() == 0 || second.puts.get() == 0) {
				assertThatExceptionOfType(KvException.class)
					.isThrownBy(() -> store.put("a", ByteString.EMPTY, TIMEOUT));
			}
		}
	}

	@Test
	@Tag("integration")
	void memberWithoutALeaderDoesNotFailWrites() throws Exception {
		try (Refusing isolated = new Refusing(EtcdError.NO_LEADER.status());
				TestServer server = new TestServer();
				GrpcKvStore store = builder(isolated.endpoint(), server.endpoint()).build()) {
			server.server().stopListening();
			CompletableFuture<PutResponse> first = store
				.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
			await("attempts during an election").until(() -> isolated.puts.get() > 3);
			server.server().listen();
			long revision = first.join().getHeader().getRevision();
			for (int i = 1; i <= 10; i++) {
				assertThat(store.put("a", ByteString.EMPTY, TIMEOUT)).isEqualTo(revision + i);
			}
		}
	}

	@Test
	void onlyUninterruptedRefusalsMeanALostMajority() {
		ManagedChannel channel = builder("127.0.0.1:1").channel().shutdownNow();
		OutageDetector outages = new OutageDetector(channel, Duration.ofSeconds(5));
		LongFunction<Boolean> refusedAt = (seconds) -> outages.refused(TimeUnit.SECONDS.toNanos(seconds));
		assertThat(LongStream.of(0, 3, 4, 20, 60, 64).mapToObj(refusedAt)).containsExactly(false, false, true, true,
				false, true);
		outages.served();
		assertThat(refusedAt.apply(65)).isFalse();
	}

	@Test
	@Tag("integration")
	void callsStopWaitingForUnreachableServersUntilOneReturns() {
		try (TestServer server = new TestServer();
				GrpcKvStore store = builder(server.endpoint()).requestTimeout(SHORT).build()) {
			server.server().stopListening();
			await().untilAsserted(() -> assertThatExceptionOfType(KvUnavailableException.class)
				.isThrownBy(() -> store.get("a", SHORT))
				.withMessageContaining("No server can be reached"));
			server.server().listen();
			await().ignoreExceptions().until(() -> store.put("a", ByteString.EMPTY, TIMEOUT) > 0);
		}
	}

	@Test
	void callsToAClosedStoreFailImmediately() {
		try (TestServer server = new TestServer()) {
			GrpcKvStore store = builder(server.endpoint()).build();
			store.close();
			assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> store.get("a", TIMEOUT));
		}
	}

	/** A server that rejects all calls and counts them. */
	private static final class Refusing extends KVGrpc.KVImplBase implements AutoCloseable {

		private final AtomicInteger ranges = new AtomicInteger();

		private final AtomicInteger puts = new AtomicInteger();

		private final AtomicInteger txns = new AtomicInteger();

		private final Status status;

		private final Server server;

		Refusing(Status status) throws IOException {
			this.status = status;
			this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
				.addService(bindService())
				.build()
				.start();
		}

		String endpoint() {
			return "127.0.0.1:" + this.server.getPort();
		}

		@Override
		public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
			this.ranges.incrementAndGet();
			response.onError(this.status.asRuntimeException());
		}

		@Override
		public void put(PutRequest request, StreamObserver<PutResponse> response) {
			this.puts.incrementAndGet();
			response.onError(this.status.asRuntimeException());
		}

		@Override
		public void txn(TxnRequest request, StreamObserver<TxnResponse> response) {
			this.txns.incrementAndGet();
			response.onError(this.status.asRuntimeException());
		}

		@Override
		public void close() {
			this.server.shutdownNow();
		}

	}

}
