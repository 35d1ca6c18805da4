package dev.kvserver.spring.boot.internal.listener;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import reactor.core.publisher.Mono;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.internal.actuator.ListenerMeters;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import dev.kvserver.spring.boot.listener.KvListener;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.web.context.request.async.DeferredResult;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** The work of a listener is awaited, also by a shutdown, or its method is refused. */
class ListenerWorkTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class, LifecycleAutoConfiguration.class));

	@Test
	void lateFailureIsReportedAndMeasured() {
		MeterRegistry registry = new SimpleMeterRegistry();
		Map<String, Throwable> failures = new ConcurrentHashMap<>();
		this.runner.withBean("failing", Failing.class).withUserConfiguration(WithAsync.class).run((context) -> {
			new ListenerMeters(context.getBeanProvider(KvListenerBeanPostProcessor.class)).bindTo(registry);
			context.getBean(KvListenerBeanPostProcessor.class)
				.observe((listener) -> listener
					.observe((time, failure) -> failures.put(listener.id(), requireNonNull(failure))));
			context.getBean(KvClient.class).put("key", "value");
			await().until(() -> failures.size() == 3);
			assertThat(failures.get("failing.async")).isInstanceOf(IOException.class);
			assertThat(failures.get("failing.hidden")).isInstanceOf(IOException.class);
			assertThat(failures.get("failing.lazy")).hasMessageContaining("whose work cannot be awaited");
			assertThat(registry.get("kv.listener.duration").tag("outcome", "failure").timers()).map(Timer::count)
				.containsExactly(1L, 1L, 1L);
			assertThat(registry.get("kv.listener.running").gauges()).map(Gauge::value).containsOnly(1.0);
			context.getBean(KvListenerLifecycle.class).stop();
			assertThat(registry.get("kv.listener.running").gauges()).map(Gauge::value).containsOnly(0.0);
		});
	}

	@Test
	void nativeImageCanReadTheValue() {
		RuntimeHints hints = new RuntimeHints();
		new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, InBackground.class);
		assertThat(hints.reflection().getTypeHint(Mail.class)).isNotNull();
	}

	@Test
	void methodWhoseWorkCannotBeAwaitedIsRefused() {
		for (Method method : Refused.class.getDeclaredMethods()) {
			assertThatIllegalStateException().as(method.getName())
				.isThrownBy(() -> new ListenerInvoker(new Refused(), "bean", method))
				.withMessageContaining(method.getName().startsWith("async") ? "is @Async" : "cannot be awaited");
		}
		this.runner.withBean(InBackground.class)
			.withUserConfiguration(WithOwnAnnotation.class)
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("is @Async"));
	}

	@Test
	void shutdownWaitsForInterruptedCalls() {
		Slow slow = new Slow();
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				KvClient other = KvClient.builder(server.store()).build()) {
			List.of("throws", "returns", "future", "stage", "mono").forEach((key) -> other.put(key, key));
			this.runner.withBean(KvClient.class, KvClient.builder(server.store())::build)
				.withBean(Slow.class, () -> slow)
				.withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=10ms")
				.run((context) -> {
					await().until(() -> slow.started.availablePermits() == 5);
					Thread closing = new Thread(context::close);
					closing.start();
					await().until(() -> slow.interrupted.availablePermits() == 4);
					await().until(() -> closing.getState() != Thread.State.RUNNABLE);
					slow.mayEnd.complete(null);
					closing.join();
					assertThat(slow.events).containsExactly("ended", "ended", "ended", "stopped", "destroyed");
				});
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
		@KvListener(key = "mail")
		void on(Mail mail) {
		}

	}

	record Mail(String to) {
	}

	static class Failing {

		@Async
		@KvListener(key = "key", initialValues = true)
		Future<String> async(String value) throws IOException {
			throw new IOException(value);
		}

		@KvListener(key = "key", initialValues = true)
		@SuppressWarnings("FutureReturnValueIgnored") // the caller finds it
		Object hidden(String value) {
			FutureTask<String> task = new FutureTask<>(() -> {
				throw new IOException(value);
			});
			task.run();
			return task;
		}

		@KvListener(key = "key", initialValues = true)
		Object lazy(String value) {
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

		@KvListener(key = "throws", initialValues = true)
		Object onThrows(String value) {
			return work(value);
		}

		@KvListener(key = "returns", initialValues = true)
		Object onReturns(String value) {
			return work(value);
		}

		@KvListener(key = "future", initialValues = true)
		Object onFuture(String value) {
			return work(value);
		}

		@KvListener(key = "stage", initialValues = true)
		Object onStage(String value) {
			return work(value);
		}

		@KvListener(key = "mono", initialValues = true)
		Object onMono(String value) {
			return work(value);
		}

		private Object work(String value) {
			this.started.release();
			return switch (value) {
				case "stage" -> this.mayEnd.thenRun(() -> this.events.add("ended"));
				case "mono" -> Mono.never().doOnCancel(this.interrupted::release);
				case "future" -> new FutureTask<>(() -> value) {
					@Override
					protected void done() {
						Slow.this.interrupted.release();
					}
				};
				default -> block(value);
			};
		}

		private String block(String value) {
			try {
				new CountDownLatch(1).await();
			}
			catch (InterruptedException ex) {
				this.interrupted.release();
			}
			this.mayEnd.join();
			this.events.add("ended");
			if (value.equals("throws")) {
				throw new IllegalStateException("rolled back");
			}
			return value;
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
