package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.ContextConfiguration;

import dev.kvserver.client.queue.KvClaim;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.boot.listener.KvQueueListener;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A listener of a queue follows the clock of the test, and survives resets. */
@KvTest
@ContextConfiguration(classes = QueueListenerClockTests.Worker.class)
class QueueListenerClockTests {

	@RepeatedTest(3)
	void delaysEndWhenTheClockIsAdvanced(@Autowired TestKv kv, @Autowired KvQueues queues, @Autowired Worker worker) {
		worker.attempts.clear();
		KvQueue<String> jobs = queues.queue("jobs", KvCodec.text());
		jobs.add("job", Duration.ofDays(1));
		for (Duration delay : List.of(Duration.ofDays(1), Duration.ofHours(1), Duration.ofHours(2))) {
			int before = worker.attempts.size();
			kv.advance(delay);
			await().until(() -> worker.attempts.size() > before);
		}
		assertThat(worker.attempts).containsExactly(1L, 2L, 3L);
	}

	static class Worker {

		final List<Long> attempts = new CopyOnWriteArrayList<>();

		@KvQueueListener(value = "jobs", initialDelay = "1h", maxDelay = "1d")
		void on(String job, KvClaim<String> claim) {
			this.attempts.add(claim.attempt());
			throw new IllegalStateException(job);
		}

	}

}
