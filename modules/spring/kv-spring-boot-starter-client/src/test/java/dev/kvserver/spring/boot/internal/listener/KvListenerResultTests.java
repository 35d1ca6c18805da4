package dev.kvserver.spring.boot.internal.listener;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import kotlin.ResultKt;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.reactivestreams.FlowAdapters;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.listener.KvListener;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Listener methods whose work continues after they have returned. */
@ExtendWith(OutputCaptureExtension.class)
class KvListenerResultTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class))
		.withBean(Listeners.class);

	private static KvClient started(ApplicationContext context) {
		context.getBean(KvListenerLifecycle.class).watches().forEach((watch) -> watch.started().join());
		return context.getBean(KvClient.class);
	}

	private static Work next(ApplicationContext context) throws InterruptedException {
		return requireNonNull(context.getBean(Listeners.class).calls.poll(30, TimeUnit.SECONDS));
	}

	@Test
	void nextEventIsDeliveredWhenTheResultHasCompletedOrFailed(CapturedOutput output) {
		this.runner.run((context) -> {
			KvClient client = started(context);
			for (String key : List.of("mono", "flux", "flow", "stage", "future", "suspending")) {
				List.of("1", "2", "3").forEach((value) -> client.put(key, value));
				Work first = next(context);
				assertThat(first.value()).isEqualTo("1");
				// The thread of the listener waits for the result.
				await().until(() -> first.thread().getState() == Thread.State.WAITING);
				assertThat(context.getBean(Listeners.class).calls).isEmpty();
				first.end().complete("done");
				next(context).end().completeExceptionally(new IllegalStateException("failure of " + key));
				Work third = next(context);
				assertThat(third.value()).isEqualTo("3");
				third.end().complete("done");
				assertThat(output).contains("has failed with PUT of '" + key + "'")
					.contains("java.lang.IllegalStateException: failure of " + key);
			}
		});
	}

	@Test
	void stopCancelsTheSubscription() {
		this.runner.run((context) -> {
			started(context).put("mono", "1");
			Work work = next(context);
			context.getBean(KvListenerLifecycle.class).stop();
			await().until(work.end()::isCancelled);
		});
	}

	/**
	 * Work that the test ends.
	 *
	 * @param value the value of the key
	 * @param thread the thread that has started the work
	 * @param end completed by the test
	 */
	record Work(String value, Thread thread, CompletableFuture<String> end) {
	}

	/** The work of the reactive methods only starts with a subscription. */
	static class Listeners {

		private final BlockingQueue<Work> calls = new LinkedBlockingQueue<>();

		@KvListener(key = "stage")
		CompletableFuture<String> stage(String value) {
			Work work = new Work(value, Thread.currentThread(), new CompletableFuture<>());
			this.calls.add(work);
			return work.end();
		}

		/** The declared type does not show that it is a future without callbacks. */
		@KvListener(key = "future")
		@SuppressWarnings("FutureReturnValueIgnored") // the caller finds it
		Object future(String value) {
			FutureTask<String> task = new FutureTask<>(stage(value)::join);
			new Thread(task).start();
			return task;
		}

		@KvListener(key = "mono")
		Mono<String> mono(String value) {
			return Mono.fromFuture(() -> stage(value));
		}

		@KvListener(key = "flux")
		Flux<String> flux(String value) {
			return Flux.just("a", "b").concatWith(mono(value));
		}

		@KvListener(key = "flow")
		Flow.Publisher<String> flow(String value) {
			return FlowAdapters.toFlowPublisher(flux(value));
		}

		/** What Kotlin's compiler creates for a suspending function. */
		@KvListener(key = "suspending")
		@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
		Object suspending(String value, KvEvent event, Continuation<? super Object> continuation) {
			stage(value).whenComplete((result, failure) -> continuation
				.resumeWith((failure != null) ? ResultKt.createFailure(failure) : event));
			return IntrinsicsKt.getCOROUTINE_SUSPENDED();
		}

	}

}
