package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.TestServer;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The threads on which responses arrive. */
class WholeResponsesTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	@AutoClose
	private final TestServer server = new TestServer();

	private final List<Thread> threads = new CopyOnWriteArrayList<>();

	@Test
	void waitingThreadProcessesItsResponse() {
		try (GrpcKvStore store = store(this::noteThread)) {
			store.put("a", ByteString.EMPTY, TIMEOUT);
			assertThat(this.threads).containsExactly(Thread.currentThread());
		}
	}

	@Test
	void interceptorsAndDependentStagesDoNotRunOnAnEventLoop() {
		try (GrpcKvStore store = store(this::noteThread)) {
			Futures.await(store.range(Requests.range(Keys.of("a"))).thenRun(this::noteThread));
			assertThat(this.threads).extracting(Thread::getName).containsExactly("kv-async", "kv-async");
		}
	}

	@Test
	void interceptorThatThrowsFailsTheCall() {
		try (GrpcKvStore store = store(() -> {
			throw new IllegalStateException("broken");
		})) {
			assertThatExceptionOfType(KvException.class).isThrownBy(() -> store.get("a", TIMEOUT));
		}
	}

	@Test
	void blockingStubCanUseTheChannel() {
		try (GrpcKvStore store = this.server.grpc().build()) {
			assertThat(KVGrpc.newBlockingStub(store.channel()).range(Requests.range(Keys.of("a"))).getCount()).isZero();
		}
	}

	private void noteThread() {
		this.threads.add(Thread.currentThread());
	}

	private GrpcKvStore store(Runnable onMessage) {
		return this.server.grpc()
			.requestTimeout(TIMEOUT)
			.customizer((channel) -> channel.intercept(new LateRequests(onMessage)))
			.build();
	}

	/** Completes a request only when its caller waits. */
	private record LateRequests(Runnable action) implements ClientInterceptor {

		@Override
		public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
			return new SimpleForwardingClientCall<>(next.newCall(method, options)) {

				@Override
				public void start(Listener<R> listener, Metadata headers) {
					super.start(new SimpleForwardingClientCallListener<>(listener) {

						@Override
						public void onMessage(R message) {
							action().run();
							super.onMessage(message);
						}

					}, headers);
				}

				@Override
				public void halfClose() {
					Thread caller = Thread.currentThread();
					DaemonThreads.ASYNC.execute(() -> {
						await().until(() -> LockSupport.getBlocker(caller) instanceof ForkJoinPool.ManagedBlocker);
						super.halfClose();
					});
				}

			};
		}

	}

}
