package dev.kvserver.client.internal.call;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class BlockingCallTests {

	private static final Executor USUAL = (task) -> new Thread(task, "usual").start();

	private final RequestTimeout timeout = new RequestTimeout(Duration.ofMillis(20), false);

	@Test
	void waitingThreadProcessesItsResponse() {
		assertThat(BlockingCall.run(BlockingCallTests::request)).isSameAs(Thread.currentThread());
		assertThat(BlockingCall.executor(USUAL)).isSameAs(USUAL);
	}

	@Test
	void sharedRequestKeepsItsExecutor() {
		assertThat(BlockingCall.run(() -> Futures.detached(BlockingCallTests::request)).getName()).isEqualTo("usual");
	}

	@Test
	void operationMayWaitForARequestOfItsOwn() {
		assertThat(BlockingCall.run(() -> CompletableFuture.completedFuture(request().join())).getName())
			.isEqualTo("usual");
	}

	@Test
	void eachRequestTimesOut() {
		assertThatExceptionOfType(KvTimeoutException.class)
			.isThrownBy(() -> BlockingCall.run(() -> CompletableFuture.allOf(unanswered(), unanswered())));
	}

	@Test
	void requestThatTheOperationWaitsForTimesOut() {
		assertThatExceptionOfType(KvTimeoutException.class)
			.isThrownBy(() -> BlockingCall.run(() -> CompletableFuture.completedFuture(Futures.await(unanswered()))));
	}

	@Test
	void secondRequestOfANestedCallTimesOut() {
		assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> BlockingCall.run(() -> {
			String nested = BlockingCall.run(() -> request().thenCompose((first) -> unanswered()));
			return CompletableFuture.completedFuture(nested);
		}));
	}

	@Test
	void timeoutOutlastsAnInterruptedCaller() {
		AtomicReference<CompletableFuture<String>> sent = new AtomicReference<>();
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(KvException.class).isThrownBy(() -> BlockingCall.run(() -> {
			sent.set(unanswered());
			return new CompletableFuture<String>();
		}));
		assertThat(Thread.interrupted()).isTrue();
		assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> Futures.await(requireNonNull(sent.get())));
	}

	private CompletableFuture<String> unanswered() {
		return this.timeout.withTimeout(new CompletableFuture<>());
	}

	/** Responds when the caller waits, with the thread that processes the response. */
	private static CompletableFuture<Thread> request() {
		Thread caller = Thread.currentThread();
		return CompletableFuture
			.runAsync(() -> await().until(() -> LockSupport.getBlocker(caller) instanceof ForkJoinPool.ManagedBlocker),
					USUAL)
			.thenApplyAsync((waiting) -> Thread.currentThread(), BlockingCall.executor(USUAL));
	}

}
