package dev.kvserver.server.internal.service.watch.grpc;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Watch over real gRPC (etcd-contract section 2.9). */
@Timeout(300)
class WatchServiceTests {

	/** 100 KB each. */
	private static final int SLOW_EVENTS = 250;

	/** How the client is connected. */
	enum Transport {

		TCP, IN_PROCESS;

		WatchServer open() {
			return (this == TCP) ? WatchServer.overTcp() : WatchServer.inProcess();
		}

	}

	@ParameterizedTest
	@EnumSource
	void eventsContinueAfterHalfClose(Transport transport) throws InterruptedException {
		try (WatchServer server = transport.open()) {
			WatchClient client = server.client();
			client.create(WatchClient.watch("a"));
			client.halfClose();
			server.put("a", "1");
			assertThat(client.takeEvents(1).get(0).getKv().getValue().toStringUtf8()).isEqualTo("1");
			server.put("a", "2");
			client.takeEvents(1);
			assertThat(client.hasArrived()).isFalse();
			client.cancel();
		}
	}

	@ParameterizedTest
	@EnumSource
	void cancelledCallLeavesNothingBehind(Transport transport) throws InterruptedException {
		try (WatchServer server = transport.open()) {
			WatchClient client = server.client();
			client.create(WatchClient.watch("a").setProgressNotify(true));
			client.create(WatchClient.watch("b").setStartRevision(100));
			assertThat(server.loop.stats().streams()).isOne();
			client.cancel();
			await("all calls have ended").until(() -> server.service.openCalls() == 0
					&& server.loop.stats().streams() == 0 && server.loop.stats().watchers() == 0);
		}
	}

	@Test
	void lostConnectionLeavesNothingBehind() throws InterruptedException {
		try (WatchServer server = WatchServer.overTcp()) {
			server.client().create(WatchClient.watch("a"));
			server.client().create(WatchClient.watch("a"));
			server.reconnect();
			await("all calls have ended")
				.until(() -> server.service.openCalls() == 0 && server.loop.stats().streams() == 0);
			WatchClient client = server.client();
			client.create(WatchClient.watch("a"));
			server.put("a", "1");
			client.takeEvents(1);
		}
	}

	@ParameterizedTest
	@EnumSource
	void drainEndsOpenAndLaterCallsAsUnavailable(Transport transport) throws InterruptedException {
		try (WatchServer server = transport.open()) {
			WatchClient client = server.client();
			client.create(WatchClient.watch("a"));
			server.service.drain();
			assertStopped(client.status());
			assertStopped(server.client().status());
			await("all calls have ended")
				.until(() -> server.service.openCalls() == 0 && server.loop.stats().streams() == 0);
		}
	}

	@ParameterizedTest
	@EnumSource
	void endOfTheLoopEndsOpenAndLaterCallsAsUnavailable(Transport transport) throws InterruptedException {
		try (WatchServer server = transport.open()) {
			WatchClient client = server.client();
			client.create(WatchClient.watch("a"));
			server.stopLoop();
			assertStopped(client.status());
			WatchClient late = server.client();
			late.send(WatchClient.watch("a"));
			assertStopped(late.status());
			await("all calls have ended").until(() -> server.service.openCalls() == 0);
		}
	}

	@Test
	void interceptorsSeeACancelledCallEndWithEtcdsStatus() throws InterruptedException {
		BlockingQueue<Status> seen = new LinkedBlockingQueue<>();
		try (WatchServer server = WatchServer.overTcp(new StatusRecorder(seen))) {
			WatchClient client = server.client();
			client.create(WatchClient.watch("a"));
			client.cancel();
			Status status = seen.poll(60, TimeUnit.SECONDS);
			assertThat(status).isNotNull();
			assertThat(status.getCode()).isEqualTo(Status.Code.CANCELLED);
			assertThat(status.getDescription()).isEqualTo("etcdserver: watch canceled");
		}
	}

	@Test
	void manyRequestsGetResponsesInOrder() throws InterruptedException {
		try (WatchServer server = WatchServer.overTcp()) {
			WatchClient client = server.client();
			for (int i = 1; i <= 5_000; i++) {
				client.send(WatchClient.watch("k" + i).setWatchId(i));
			}
			for (int i = 1; i <= 5_000; i++) {
				assertThat(client.next().getWatchId()).isEqualTo(i);
			}
			server.put("k4999", "1");
			assertThat(client.next().getWatchId()).isEqualTo(4_999);
		}
	}

	/** Waiting requests count toward the limit above which their stream is evicted. */
	@ParameterizedTest
	@CsvSource({ "10, 121", "4000, 8", "500000, 1" })
	void requestsWaitInTheClientWhileTheLoopIsBusy(int keyBytes, int accepted) throws InterruptedException {
		LoopBlocker blocker = new LoopBlocker();
		try (WatchServer server = WatchServer.overTcp(blocker)) {
			WatchClient client = server.client();
			try {
				client.send(WatchClient.watch("first"));
				await("the loop is blocked").until(blocker.gate::hasQueuedThreads);
				for (int i = 1; i <= accepted + 9; i++) {
					client.send(WatchClient.watch("k".repeat(keyBytes)).setWatchId(i));
				}
				await("the server reads no more").until(() -> blocker.received.get() == blocker.requested.get());
				assertThat(blocker.received).hasValue(1 + accepted);
			}
			finally {
				blocker.gate.release();
			}
			for (int i = 0; i <= accepted + 9; i++) {
				assertThat(client.next().getWatchId()).isEqualTo(i);
			}
		}
	}

	/**
	 * The client's window may grow to 8 MiB. Beyond that, only a limited amount may be
	 * queued.
	 */
	@ParameterizedTest
	@EnumSource
	@Tag("integration")
	void clientThatDoesNotReadFallsBehindAndMissesNothing(Transport transport) throws InterruptedException {
		try (WatchServer server = transport.open()) {
			WatchClient client = server.slowClient();
			client.create(WatchClient.watch("a"));
			WatchClient other = server.client();
			other.create(WatchClient.watch("a"));
			String value = "v".repeat(100_000);
			for (int i = 0; i < SLOW_EVENTS; i++) {
				server.put("a", value + i);
			}
			assertThat(other.takeEvents(SLOW_EVENTS)).hasSize(SLOW_EVENTS);
			await("a watcher is slow").until(() -> server.loop.stats().slowWatchers() == 1);
			client.read(1_000);
			var events = client.takeEvents(SLOW_EVENTS);
			for (int i = 0; i < SLOW_EVENTS; i++) {
				assertThat(events.get(i).getKv().getModRevision()).isEqualTo(i + 2);
			}
			server.put("a", "last");
			WatchResponse last = client.next();
			assertThat(last.getEvents(0).getKv().getModRevision()).isEqualTo(SLOW_EVENTS + 2);
		}
	}

	private static void assertStopped(Status status) {
		assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
		assertThat(status.getDescription()).isEqualTo("etcdserver: server stopped");
	}

	/** Blocks the loop before its first response, and counts requests. */
	private static final class LoopBlocker implements ServerInterceptor {

		private final Semaphore gate = new Semaphore(0);

		private final AtomicInteger requested = new AtomicInteger();

		private final AtomicInteger received = new AtomicInteger();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return new SimpleForwardingServerCallListener<>(next.startCall(blocking(call), headers)) {

				@Override
				public void onMessage(Q message) {
					super.onMessage(message);
					LoopBlocker.this.received.incrementAndGet();
				}

			};
		}

		private <Q, A> ServerCall<Q, A> blocking(ServerCall<Q, A> call) {
			return new SimpleForwardingServerCall<>(call) {

				@Override
				public void request(int messages) {
					LoopBlocker.this.requested.addAndGet(messages);
					super.request(messages);
				}

				@Override
				public void sendHeaders(Metadata headers) {
					LoopBlocker.this.gate.acquireUninterruptibly();
					super.sendHeaders(headers);
				}

			};
		}

	}

	/** Records the status of each call. */
	private record StatusRecorder(BlockingQueue<Status> seen) implements ServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return next.startCall(new SimpleForwardingServerCall<>(call) {

				@Override
				public void close(Status status, Metadata trailers) {
					StatusRecorder.this.seen.add(status);
					super.close(status, trailers);
				}

			}, headers);
		}

	}

}
