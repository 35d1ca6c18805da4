package dev.kvserver.conformance.clients;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.runtime.SystemTimer;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A watch asks the distribution's etcd 3.4 for its progress, whose answers can overtake
 * events. For the watch, a minute takes ten milliseconds.
 */
@Tag("real-etcd")
class IdleWatchOnEtcdTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.withV2());

	private final SystemTimer timer = new SystemTimer();

	/** The revision in the latest answer to a progress request. */
	private final AtomicLong answered = new AtomicLong();

	private final Queue<String> received = new ConcurrentLinkedQueue<>();

	private final GrpcKvStore store = GrpcKvStore.builder(List.of("127.0.0.1:" + this.etcd.port()))
		.requestTimeout(TIMEOUT)
		.customizer((channel) -> channel.intercept(new Answers()))
		.build();

	private final KvClient writer = KvClient.builder(this.store).requestTimeout(TIMEOUT).build();

	private final KvClient watcher = ClientInternals.withTimer(KvClient.builder(this.store), new FastTimer()).build();

	@AfterEach
	void stop() {
		try (this.etcd; this.timer; this.store; this.writer) {
			this.watcher.close();
		}
	}

	@Test
	void watchThatHasMissedNothingGetsNoKeyAgainAfterACompactionAndARestart() {
		watchOrders();
		List<String> orders = putOrders(50);
		await("the orders").until(() -> this.received.size() == orders.size());
		this.received.clear();
		this.writer.put("other", "1");
		long revision = this.writer.put("other", "2");
		await("an answer").until(() -> this.answered.get() == revision);

		this.store.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build()).join();
		this.etcd.kill();
		this.etcd.start();
		this.store.get("connects", TIMEOUT);
		this.writer.put("orders/new", "");

		await("the new order").until(() -> this.received.contains("orders/new"));
		assertThat(this.received).containsExactly("orders/new");
	}

	/** etcd only looks at a watcher of the past every 100 ms, but answers at once. */
	@Test
	void answerThatOvertakesEventsLosesNone() {
		List<String> orders = putOrders(1_500);
		watchOrders();

		await("the orders").until(() -> this.received.size() >= orders.size() && this.answered.get() > 0);
		assertThat(this.received).containsExactlyInAnyOrderElementsOf(orders);
	}

	private void watchOrders() {
		this.watcher.watch(KvWatchRequest.prefix("orders/").fromRevision(1),
				(events) -> events.stream().map(KvEvent::keyText).forEach(this.received::add));
	}

	private List<String> putOrders(int count) {
		List<String> keys = IntStream.range(0, count).mapToObj((i) -> "orders/" + i).toList();
		keys.stream()
			.map((key) -> this.writer.putAsync(key, ByteString.EMPTY))
			.toList()
			.forEach(CompletableFuture::join);
		return keys;
	}

	private final class FastTimer implements KvTimer {

		private static final int FACTOR = 6_000;

		private final long beginNanos = System.nanoTime();

		@Override
		public long nanoTime() {
			return (System.nanoTime() - this.beginNanos) * FACTOR;
		}

		@Override
		public Runnable schedule(Runnable task, Duration delay) {
			return IdleWatchOnEtcdTests.this.timer.schedule(task, delay.dividedBy(FACTOR));
		}

	}

	private final class Answers implements ClientInterceptor {

		@Override
		public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
			return new SimpleForwardingClientCall<>(next.newCall(method, options)) {

				@Override
				public void start(Listener<R> listener, Metadata headers) {
					super.start(new SimpleForwardingClientCallListener<>(listener) {

						@Override
						public void onMessage(R message) {
							super.onMessage(message);
							if (message instanceof WatchResponse response && response.getWatchId() == -1) {
								IdleWatchOnEtcdTests.this.answered.set(response.getHeader().getRevision());
							}
						}

					}, headers);
				}

			};
		}

	}

}
