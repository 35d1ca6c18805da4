package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Clients that leave while code of the application blocks with their messages. */
@Timeout(300)
class BlockedExtensionTests {

	private static final int BYTES = 200_000;

	private static final ByteString LARGE = ByteString.copyFromUtf8("x".repeat(BYTES));

	private static final String WATCH = "/etcdserverpb.Watch/Watch";

	private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

	/** The number of messages that the application has. */
	private final AtomicInteger blocked = new AtomicInteger();

	private final BlockingQueue<CallMemory> calls = new LinkedBlockingQueue<>();

	/** One request of these tests takes the whole budget. */
	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.memoryBytes(MemoryPlan.SMALL_BYTES)
		.port(PortOptions.builder().addresses(List.of(OpenPort.loopback())).maxBufferedBytes(4 << 20).build())
		.build());

	@AfterEach
	void close() {
		this.unblocked.complete(true);
		this.server.close();
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "/grpc.health.v1.Health/Watch", "/grpc.health.v1.Health/Check", "/v3lockpb.Lock/Lock", WATCH })
	void requestsOfEndedCallsHoldBackFurtherOnes(String path) throws Exception {
		listen(this::blockRequests);
		ByteString name = ByteString.copyFromUtf8("x".repeat(3 * BYTES));
		byte[] request = ClientMemoryPortTests.compressed(path.equals(WATCH) ? ClientMemoryPortTests.create(name)
				: HealthCheckRequest.newBuilder().setServiceBytes(name).build().toByteArray());
		try (RawHttp2 client = connect()) {
			client.call(1, path, "grpc-encoding", "gzip").frame(RawHttp2.DATA, 0, 1, request);
			MemoryBudget budget = this.calls.take().requests();
			await("an open call holds nobody back").until(() -> budget.bytes() == 0);

			client.frame(RawHttp2.RST_STREAM, 0, 1, new byte[4]);
			client.call(3, path, "grpc-encoding", "gzip").frame(RawHttp2.DATA, 0, 3, request);
			await().until(() -> budget.waiting() == 1);
			assertThat(this.calls).isEmpty();
			assertThat(client.call(5, "/grpc.health.v1.Health/Check").message(5, new byte[0], true).outcome(5).status())
				.startsWith("0");

			this.unblocked.complete(true);
			await().until(() -> this.blocked.get() == 2 && budget.bytes() == 0);
		}
	}

	@ParameterizedTest
	@CsvSource(delimiter = ' ',
			value = { "/v3/lock/lock {\"name\":\"%s\"}", "/v3/election/observe {\"name\":\"%s\"}",
					"/v3/watch {\"create_request\":{\"key\":\"%s\"}}" })
	@Tag("integration")
	void requestsOfEndedGatewayCallsLimitFurtherOnes(String path, String json) throws Exception {
		listen(this::blockRequests);
		String body = json.formatted("x".repeat(7 * BYTES));
		RawConnection first = post(path, body);
		await().until(() -> this.blocked.get() == 1);
		first.reset();
		MemoryBudget budget = this.calls.take().requests();
		await().until(budget::isOverdrawn);

		try (RawConnection second = post(path, body)) {
			assertThat(second.readResponse().body()).contains(EtcdError.TOO_MANY_REQUESTS.text());
		}

		this.unblocked.complete(true);
		await().until(() -> budget.bytes() == 0);
	}

	@Test
	void eventsCountWhileAnInterceptorHasThem() throws Exception {
		listen(this::blockEvents);
		try (RawHttp2 client = connect()) {
			client.call(1, WATCH)
				.message(1, ClientMemoryPortTests.create(ByteString.copyFromUtf8("k")), false)
				.await(RawHttp2.DATA);
			this.server.store().put("k", LARGE, Duration.ofMinutes(1));
			await().until(() -> this.blocked.get() == 1);
		}
		MemoryBudget budget = this.calls.take().responses();
		assertThat(budget.bytes()).isGreaterThan(BYTES);

		this.unblocked.complete(true);
		await().until(() -> budget.bytes() == 0);
	}

	private void listen(ServerInterceptor interceptor) {
		this.server.listen(KvServerExtensions.builder().interceptors(List.of(interceptor)).build());
	}

	private RawHttp2 connect() throws IOException {
		return new RawHttp2(this.server.port());
	}

	private RawConnection post(String path, String body) throws IOException {
		return new RawConnection(this.server.port()).send("POST " + path
				+ " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
	}

	private <Q, A> ServerCall.Listener<Q> blockRequests(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

			@Override
			public void onMessage(Q message) {
				if (((Message) message).getSerializedSize() > BYTES) {
					block();
				}
				super.onMessage(message);
			}

		};
	}

	private <Q, A> ServerCall.Listener<Q> blockEvents(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(new SimpleForwardingServerCall<>(call) {

			private boolean created;

			@Override
			public void sendMessage(A message) {
				if (this.created) {
					block();
				}
				this.created = true;
				super.sendMessage(message);
			}

		}, headers);
	}

	private void block() {
		this.calls.add(CallMemoryTracker.CURRENT.get().memory());
		this.blocked.incrementAndGet();
		this.unblocked.join();
	}

}
