package dev.kvserver.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.flow.FlowKt;
import kotlinx.coroutines.jdk9.ReactiveFlowKt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Subscribers with limited demand. */
class KvWatchPublisherTests {

	private final TestServer server = new TestServer();

	private final KvClient client = KvClient.builder(this.server.server().store()).build();

	private final Recorder recorder = new Recorder();

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	private Flow.Subscription subscribe() throws Exception {
		this.client.put("a/1", "1");
		this.client.put("a/2", "2");
		this.client.watchPublisher(KvWatchRequest.prefix("a/").initialValues()).subscribe(this.recorder);
		return this.recorder.subscription.get(30, TimeUnit.SECONDS);
	}

	@Test
	void noMoreEventsAreDeliveredThanRequested() throws Exception {
		Flow.Subscription subscription = subscribe();
		subscription.request(1);
		assertThat(EventLog.next(this.recorder.events).text()).isEqualTo("1");
		this.client.put("a/3", "3");
		assertThat(this.recorder.events).isEmpty();
		subscription.request(Long.MAX_VALUE);
		assertThat(EventLog.next(this.recorder.events).text()).isEqualTo("2");
		assertThat(EventLog.next(this.recorder.events).text()).isEqualTo("3");
		subscription.request(Long.MAX_VALUE);
		this.client.put("a/4", "4");
		assertThat(EventLog.next(this.recorder.events).text()).isEqualTo("4");
	}

	@Test
	void watchIsAFlowOfKotlin() throws Exception {
		this.client.put("a/1", "1");
		this.client.put("a/2", "2");
		var flow = ReactiveFlowKt.asFlow(this.client.watchPublisher(KvWatchRequest.prefix("a/").initialValues()));
		List<? extends KvEvent> events = BuildersKt.runBlocking(EmptyCoroutineContext.INSTANCE,
				(scope, continuation) -> FlowKt.toList(FlowKt.take(flow, 2), new ArrayList<KvEvent>(), continuation));
		assertThat(events).extracting(KvEvent::text).containsExactly("1", "2");
	}

	@Test
	void cancellingAWaitingSubscriptionEndsTheWatch() throws Exception {
		subscribe().cancel();
		await().until(() -> this.server.server().status().watches().watchers() == 0);
		assertThat(this.recorder.events).isEmpty();
	}

	@Test
	void subscriberWithoutDemandBlocksNoThreadAfterTheClientWasClosed() throws Exception {
		ExecutorService listeners = Executors.newSingleThreadExecutor();
		KvClient closed = KvClient.builder(this.server.server().store()).executor(listeners).build();
		closed.put("a/1", "1");
		closed.put("a/2", "2");
		closed.watchPublisher(KvWatchRequest.prefix("a/").initialValues()).subscribe(this.recorder);
		this.recorder.subscription.join().request(1);
		assertThat(EventLog.next(this.recorder.events).text()).isEqualTo("1");
		closed.close();
		listeners.shutdown();
		assertThat(listeners.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
	}

	@Test
	void requestOfZeroEventsFails() throws Exception {
		subscribe().request(0);
		assertThat(this.recorder.failure.get(30, TimeUnit.SECONDS)).isInstanceOf(IllegalArgumentException.class);
	}

	@Test
	void subscriptionWithAClosedClientFails() throws Exception {
		this.client.close();
		this.client.watchPublisher(KvWatchRequest.prefix("")).subscribe(this.recorder);
		assertThat(this.recorder.failure.get(30, TimeUnit.SECONDS)).isInstanceOf(IllegalStateException.class);
	}

	/** Records the signals. */
	private static final class Recorder implements Flow.Subscriber<KvEvent> {

		private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

		private final BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();

		private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

		@Override
		public void onSubscribe(Flow.Subscription given) {
			this.subscription.complete(given);
		}

		@Override
		public void onNext(KvEvent event) {
			this.events.add(event);
		}

		@Override
		public void onError(Throwable cause) {
			this.failure.complete(cause);
		}

		@Override
		public void onComplete() {
			this.failure.complete(new AssertionError("A watch has no end"));
		}

	}

}
