package dev.kvserver.server.internal.support.loop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Timeout(60)
class WorkerPoolTests {

	@Test
	void callerRunsTasksOfAFullPoolUntilItIsClosed() {
		CountDownLatch full = new CountDownLatch(1);
		WorkerPool pool = new WorkerPool("test-pool", 1, 1).slowingCallers();
		try (pool) {
			Executor executor = pool.executor();
			executor.execute(() -> awaitQuietly(full));
			CompletableFuture<Thread> waiting = CompletableFuture.supplyAsync(Thread::currentThread, executor);
			assertThat(CompletableFuture.supplyAsync(Thread::currentThread, executor))
				.isCompletedWithValue(Thread.currentThread());
			assertThat(waiting).isNotDone();
			full.countDown();
			assertThat(waiting.join().getName()).isEqualTo("test-pool");
		}
		assertThatExceptionOfType(RejectedExecutionException.class).isThrownBy(() -> pool.executor().execute(() -> {
		}));
	}

	private static void awaitQuietly(CountDownLatch latch) {
		try {
			latch.await();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
