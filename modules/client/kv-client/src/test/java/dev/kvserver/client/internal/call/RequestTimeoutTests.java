package dev.kvserver.client.internal.call;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;

import dev.kvserver.api.KvTimeoutException;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RequestTimeoutTests {

	/** The application may occupy all threads of the common pool. */
	@Test
	void timeoutIsReportedWithoutTheCommonPool() {
		Semaphore occupied = new Semaphore(0);
		int threads = ForkJoinPool.getCommonPoolParallelism();
		for (int i = 0; i < threads; i++) {
			ForkJoinPool.commonPool().execute(occupied::acquireUninterruptibly);
		}
		try {
			CompletableFuture<String> call = new RequestTimeout(Duration.ofMillis(1), false)
				.withTimeout(new CompletableFuture<>());
			await("the timeout").until(call::isDone);
			assertThatThrownBy(call::join).hasCauseInstanceOf(KvTimeoutException.class);
		}
		finally {
			occupied.release(threads);
		}
	}

}
