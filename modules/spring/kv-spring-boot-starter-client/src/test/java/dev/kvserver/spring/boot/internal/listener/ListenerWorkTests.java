package dev.kvserver.spring.boot.internal.listener;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.queue.KvClaim;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.spring.boot.listener.KvQueueListener;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.web.context.request.async.DeferredResult;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** The work of a listener is awaited, also by a shutdown, or its method is refused. */
class ListenerWorkTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class, KvTemplateAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, LifecycleAutoConfiguration.class));

	@Test
	void lateFailureIsRetriedAndKept() {
		this.runner.withBean(Failing.class)
			.withUserConfiguration(WithAsync.class)
			.withPropertyValues("kv.leader.identity=shop-0")
			.run((context) -> {
				KvQueues queues = context.getBean(KvQueues.class);
				assertThat(failure(queues, "async").reason()).startsWith("java.io.IOException: item 2\n");
				assertThat(failure(queues, "hidden").reason()).startsWith("java.io.IOException\n");
				assertThat(failure(queues, "lazy")).satisfies((failure) -> {
					assertThat(failure.reason()).contains("whose work cannot be awaited");
					assertThat(failure.instance()).isEqualTo("shop-0");
				});
			});
	}

	private static KvQueue.Failure failure(KvQueues queues, String name) {
		KvQueue<String> queue = queues.queue(name, KvCodec.text());
		String id = queue.add("item");
		await().until(() -> queue.size() == 0);
		return requireNonNull(queue.failure(id));
	}

	@Test
	void methodWhoseWorkCannotBeAwaitedIsRefused() {
		for (Method method : Refused.class.getDeclaredMethods()) {
			assertThatIllegalStateException().as(method.getName())
				.isThrownBy(() -> new ListenerInvoker(KvListener.class, new Refused(), "bean", method))
				.withMessageContaining(method.getName().startsWith("async") ? "is @Async" : "cannot be awaited");
		}
		this.runner.withBean(InBackground.class)
			.withUserConfiguration(WithOwnAnnotation.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("is @Async"));
		this.runner.withBean(OnLeader.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("must not be @KvLeaderOnly"));
		this.runner.withBean(WithLock.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("must not be @SchedulerLock"));
	}

	@Test
	void shutdownWaitsForInterruptedCallsAndCostsNoAttempt() {
		Slow slow = new Slow();
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				KvClient other = KvClient.builder(server.store()).build()) {
			KvQueue<String> jobs = new KvQueues(other).queue("jobs", KvCodec.text(), 1);
			List<String> items = List.of("throws", "returns", "future", "stage", "mono");
			items.forEach(jobs::add);
			other.put("key", "returns");
			this.runner.withBean(KvClient.class, KvClient.builder(server.store())::build)
				.withBean(Slow.class, () -> slow)
				.withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=10ms")
				.run((context) -> {
					await().until(() -> slow.started.availablePermits() == 6);
					Thread closing = new Thread(context::close);
					closing.start();
					await().until(() -> slow.interrupted.availablePermits() == 5);
					await().until(() -> closing.getState() != Thread.State.RUNNABLE);
					slow.mayEnd.complete(null);
					closing.join();
					assertThat(slow.events).containsExactly("ended", "ended", "ended", "ended", "stopped", "destroyed");
					for (String item : items) {
						assertThat(requireNonNull(jobs.poll(Duration.ZERO), item).attempt()).isOne();
					}
				});
		}
	}

	/** Spring's scheduler refuses tasks as soon as the context begins to close. */
	@Test
	void failureDuringAShutdownCostsNoAttempt() throws InterruptedException {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				KvClient other = KvClient.builder(server.store()).build()) {
			KvQueue<String> jobs = new KvQueues(other).queue("jobs", KvCodec.text(), 1);
			jobs.add("item");
			this.runner.withBean(KvClient.class, KvClient.builder(server.store())::build)
				.withBean(ThreadPoolTaskScheduler.class)
				.withBean(Scheduling.class)
				.run((context) -> context.getBean(Scheduling.class).started().acquire());
			assertThat(requireNonNull(jobs.poll(Duration.ZERO), "the item").attempt()).isOne();
		}
	}

	@Test
	void callEndsEvenIfItsExceptionHasNoUsableMessage() {
		ListenerCall call = new ListenerCall();
		call.begin().completeExceptionally(new IllegalStateException() {
			@Override
			public String getMessage() {
				throw new UnsupportedOperationException();
			}
		});
		call.leave();
		assertThat(call.ended()).isCompleted();
	}

	static class Scheduling {

		private final Semaphore started = new Semaphore(0);

		private final ApplicationContext context;

		Scheduling(ApplicationContext context) {
			this.context = context;
		}

		Semaphore started() {
			return this.started;
		}

		@KvQueueListener(value = "jobs", maxAttempts = "1")
		void on(String item) {
			QueueListenerLifecycle listeners = this.context.getBean(QueueListenerLifecycle.class);
			ThreadPoolTaskScheduler scheduler = this.context.getBean(ThreadPoolTaskScheduler.class);
			this.started.release();
			// The lock is held until all workers know of the stop.
			await().until(() -> !listeners.isRunning() && listeners.currentCalls().isDone());
			scheduler.execute(this.started::release);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAsync
	static class WithAsync {

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAsync(annotation = Background.class)
	static class WithOwnAnnotation {

	}

	@Retention(RetentionPolicy.RUNTIME)
	@interface Background {

	}

	static class InBackground {

		@Background
		@KvQueueListener("jobs")
		void on(String item) {
		}

	}

	static class OnLeader {

		@KvLeaderOnly
		@KvQueueListener("jobs")
		void on(String item) {
		}

	}

	static class WithLock {

		@SchedulerLock(name = "jobs")
		@KvQueueListener("jobs")
		void on(String item) {
		}

	}

	static class Failing {

		@Async
		@KvQueueListener(value = "async", maxAttempts = "2", initialDelay = "0s")
		Future<String> async(String item, KvClaim<String> claim) throws IOException {
			throw new IOException(item + " " + claim.attempt());
		}

		@KvQueueListener(value = "hidden", maxAttempts = "1", keepMessages = "false")
		@SuppressWarnings("FutureReturnValueIgnored") // the caller finds it
		Object hidden(String item) {
			FutureTask<String> task = new FutureTask<>(() -> {
				throw new IOException(item);
			});
			task.run();
			return task;
		}

		@KvQueueListener(value = "lazy", maxAttempts = "1")
		Object lazy(String item) {
			return new DeferredResult<String>();
		}

	}

	static class Refused {

		@Async
		void async() {
		}

		Callable<String> callable() {
			return new Object()::toString;
		}

		DeferredResult<String> deferred() {
			return new DeferredResult<>();
		}

		List<CompletableFuture<String>> several() {
			return List.of();
		}

		Mono<Mono<String>> nested() {
			return Mono.empty();
		}

	}

	/** Needs some time after an interruption, and stops early among the other beans. */
	static class Slow extends PhasedLifecycle implements DisposableBean {

		final Semaphore started = new Semaphore(0);

		final Semaphore interrupted = new Semaphore(0);

		final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

		final List<String> events = new CopyOnWriteArrayList<>();

		Slow() {
			super(DEFAULT_PHASE - 1000);
		}

		@KvListener(key = "key", initialValues = true)
		@KvQueueListener(value = "jobs", concurrency = "5", maxAttempts = "1")
		Object on(String item) {
			this.started.release();
			return switch (item) {
				case "stage" -> this.mayEnd.thenRun(() -> this.events.add("ended"));
				case "mono" -> Mono.never().doOnCancel(this.interrupted::release);
				case "future" -> new FutureTask<>(() -> item) {
					@Override
					protected void done() {
						Slow.this.interrupted.release();
					}
				};
				default -> block(item);
			};
		}

		private String block(String item) {
			try {
				new CountDownLatch(1).await();
			}
			catch (InterruptedException ex) {
				this.interrupted.release();
			}
			this.mayEnd.join();
			this.events.add("ended");
			if (item.equals("throws")) {
				throw new IllegalStateException("rolled back");
			}
			return item;
		}

		@Override
		public void start() {
			setRunning(true);
		}

		@Override
		public void stop() {
			setRunning(false);
			this.events.add("stopped");
		}

		@Override
		public void destroy() {
			this.events.add("destroyed");
		}

	}

}
