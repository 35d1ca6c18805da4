package dev.kvserver.spring.boot.internal.listener;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.runtime.SystemTimer;
import dev.kvserver.client.queue.KvClaim;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.spring.boot.listener.KvQueueListener;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Methods that process the items of a queue. */
class KvQueueListenerTests {

	private final Mailer mailer = new Mailer();

	private final MeterRegistry registry = new SimpleMeterRegistry();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class, KvTemplateAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvClientMetricsAutoConfiguration.class,
				LifecycleAutoConfiguration.class))
		.withBean("mailer", Mailer.class, () -> this.mailer);

	private static KvQueue<Mail> add(ApplicationContext context, String... receivers) {
		KvQueue<Mail> mails = context.getBean(KvQueues.class)
			.queue("mails", context.getBean(KvTemplate.class).codec(Mail.class));
		Stream.of(receivers).map(Mail::new).forEach(mails::add);
		return mails;
	}

	@Test
	void stopWaitsForRunningCallsAndTakesNoMoreItems() {
		this.runner.withPropertyValues("workers=1-2").run((context) -> {
			KvQueue<Mail> mails = add(context, "a", "b", "c");
			await().until(() -> this.mailer.calls.size() == 2);
			CompletableFuture<Void> stopped = new CompletableFuture<>();
			QueueListenerLifecycle lifecycle = context.getBean(QueueListenerLifecycle.class);
			lifecycle.stop(() -> stopped.complete(null));
			assertThat(stopped).isNotDone();
			this.mailer.proceed.countDown();
			await().until(stopped::isDone);
			assertThat(mails.size()).isOne();
			lifecycle.start();
			await().until(() -> mails.size() == 0);
			assertThat(this.mailer.calls).containsExactlyInAnyOrder("a1", "b1", "c1");
		});
	}

	@Test
	void callThatOutlastsTheShutdownIsInterruptedAndItsItemReturns() {
		this.runner.withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=50ms").run((context) -> {
			add(context, "a");
			await().until(() -> this.mailer.calls.size() == 1);
			CompletableFuture<Void> call = context.getBean(QueueListenerLifecycle.class).currentCalls();
			context.getSourceApplicationContext().pause();
			await().until(call::isDone);
			context.getSourceApplicationContext().restart();
			await().untilAsserted(() -> assertThat(this.mailer.calls).containsExactly("a1", "a1"));
			this.mailer.proceed.countDown();
		});
	}

	@Test
	void failuresAreRetriedAndMeasured() {
		this.mailer.proceed.countDown();
		this.runner.withBean(MeterRegistry.class, () -> this.registry)

			.run((context) -> {
				context.getBeanProvider(MeterBinder.class).forEach((binder) -> binder.bindTo(this.registry));
				add(context, "nobody").add(new Mail("later"), Duration.ofDays(1));
				await().until(() -> gauge("kv.queue.failed") == 1 && gauge("kv.queue.delayed") == 1
						&& gauge("kv.queue.depth") == 0 && gauge("kv.queue.age") == 0);
				assertThat(this.mailer.calls).containsExactly("nobody1", "nobody2");
				assertThat(this.registry.get("kv.listener.duration")
					.tags("listener", "mailer.on", "outcome", "failure")
					.timer()
					.count()).isEqualTo(2);
				context.getBean(KvClient.class).put("limit", "none");
				await().until(() -> this.registry.get("kv.listener.duration")
					.tags("listener", "mailer.onLimit", "outcome", "failure")
					.timer()
					.count() == 1);
				assertThat(this.registry.get("kv.listener.running").gauges()).map(Gauge::value)
					.containsExactly(1.0, 1.0);
				context.getBean(QueueListenerLifecycle.class).stop();
				assertThat(this.registry.get("kv.listener.running").gauges()).map(Gauge::value).containsOnly(0.0, 1.0);
			});
	}

	private double gauge(String name) {
		return this.registry.get(name).gauge().value();
	}

	@Test
	void workerWhoseWatchIsRejectedBacksOff() {
		List<Long> delays = new CopyOnWriteArrayList<>();
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				SystemTimer timer = new SystemTimer()) {
			KvClientBuilder client = ClientInternals
				.withTimer(KvClient.builder(withoutWatches(server.store())), new WorkerTimer(timer, delays))
				.backoff(Duration.ofMillis(1), Duration.ofMillis(32));
			this.runner.withBean(KvClient.class, client::build)
				.run((context) -> await("the longest delay")
					.until(() -> delays.stream().anyMatch((millis) -> millis >= 16 && millis <= 32)));
		}
	}

	private static KvStore withoutWatches(KvStore store) {
		return new ForwardingKvStore() {

			@Override
			protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
					Function<KvStore, CompletableFuture<T>> send) {
				return send.apply(store);
			}

			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				listener.onEnded(KvException.of(Status.PERMISSION_DENIED));
				return () -> {
				};
			}

		};
	}

	@Test
	void invalidAttributeFailsTheStart() {
		this.runner.withPropertyValues("workers=many")
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("@KvQueueListener", "concurrency: many"));
	}

	@Test
	void nativeImageCanReadTheItem() {
		RuntimeHints hints = new RuntimeHints();
		new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, Mailer.class);
		assertThat(hints.reflection().getTypeHint(Mail.class)).isNotNull();
	}

	/** Records the delays that workers ask for, in milliseconds. */
	private record WorkerTimer(KvTimer timer, List<Long> delays) implements KvTimer {

		@Override
		public long nanoTime() {
			return this.timer.nanoTime();
		}

		@Override
		public Runnable schedule(Runnable task, Duration delay) {
			if (Thread.currentThread().getName().startsWith("kv-queue-")) {
				this.delays.add(delay.toMillis());
			}
			return this.timer.schedule(task, delay);
		}

	}

	record Mail(String to) {
	}

	static class Mailer {

		final List<String> calls = new CopyOnWriteArrayList<>();

		final CountDownLatch proceed = new CountDownLatch(1);

		@KvListener(key = "limit", initialValues = true)
		void onLimit(Integer limit) {
			this.calls.add("limit" + limit);
		}

		@KvQueueListener(value = "mails", concurrency = "${workers:1}", maxAttempts = "#{1 + 1}", initialDelay = "10ms")
		CompletableFuture<String> on(Mail mail, KvClaim<Mail> claim) throws InterruptedException {
			this.calls.add(mail.to() + claim.attempt());
			this.proceed.await();
			return mail.to().equals("nobody") ? CompletableFuture.failedFuture(new IOException())
					: CompletableFuture.completedFuture("sent");
		}

	}

}
