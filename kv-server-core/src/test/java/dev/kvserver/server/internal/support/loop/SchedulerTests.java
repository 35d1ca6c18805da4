package dev.kvserver.server.internal.support.loop;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

@Timeout(60)
class SchedulerTests {

	private final ManualClock clock = new ManualClock(0);

	private final Closer closer = new Closer();

	private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

	private final Scheduler scheduler = new Scheduler(this.clock, this.closer,
			(thread, failure) -> this.events.add(thread + ": " + failure.getMessage()));

	@AfterEach
	void close() {
		this.closer.close();
	}

	@Test
	void agentThatFailsOrBlocksDoesNotStopTheOthers() throws InterruptedException {
		CompletableFuture<Integer> released = new CompletableFuture<>();
		try {
			this.scheduler.blocking("disk", () -> noteThread() + released.join()).start();
			assertThat(this.events.take()).isEqualTo("disk");
			AgentRunner failing = this.scheduler.shared(() -> {
				throw new OutOfMemoryError("on purpose");
			});
			failing.start();
			assertThat(this.events.take()).isEqualTo("kv-scheduler: on purpose");
			failing.wakeUp();
			this.scheduler.shared(this::noteThread).start();
			assertThat(this.events.take()).isEqualTo("kv-scheduler");
			this.clock.advance(Duration.ofHours(1));
			assertThat(this.events.take()).isEqualTo("kv-scheduler");
		}
		finally {
			released.complete(0);
		}
		// The clock has moved during its turn.
		assertThat(this.events.take()).isEqualTo("disk");
	}

	@Test
	void agentRepeatsBesideABusyOneAndIsClosedOnce() {
		this.scheduler.shared(() -> 1).start();
		AgentRunner periodic = this.scheduler.shared(new Agent() {

			@Override
			public int doWork() {
				return 0;
			}

			@Override
			public long idleNanos() {
				return 1_000_000;
			}

			@Override
			public void onClose() {
				SchedulerTests.this.events.add("closed");
			}

		});
		periodic.start();
		await("three turns").until(() -> periodic.turns() >= 3);
		periodic.close();
		this.closer.close();
		assertThat(this.events).containsExactly("closed");
	}

	private int noteThread() {
		this.events.add(Thread.currentThread().getName());
		return 0;
	}

}
