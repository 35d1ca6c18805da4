package dev.kvserver.spring.boot.internal.leader;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** What is logged when a job of the leader ends with an exception. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(60)
class InterruptedJobTests {

	private static final String INTERRUPTED = "since the leadership of 'shop' ends";

	private static final String FAILED = "Unexpected error occurred in scheduled task";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class))
		.withPropertyValues("spring.application.name=shop", "kv.leader.hand-over-timeout=10ms");

	private final Semaphore started = new Semaphore(0);

	@Test
	void lossOfTheLeadershipIsNotAnError(CapturedOutput output) {
		loseLeadership(IllegalStateException::new);
		assertOneLine(output);
	}

	@Test
	void cancelledCallIsNotAnError(CapturedOutput output) {
		loseLeadership((ex) -> new CancellationException());
		assertOneLine(output);
	}

	@Test
	void otherFailureOfAnInterruptedJobIsAnError(CapturedOutput output) {
		loseLeadership((ex) -> new IllegalStateException("no rollback"));
		assertThat(output).contains(FAILED, "no rollback").doesNotContain(INTERRUPTED);
	}

	@Test
	void suppressedFailureOfAnInterruptedJobIsAnError(CapturedOutput output) {
		loseLeadership((ex) -> {
			ex.addSuppressed(new IllegalStateException("not closed"));
			return new IllegalStateException(ex);
		});
		assertThat(output).contains(FAILED, "not closed").doesNotContain(INTERRUPTED);
	}

	@Test
	void otherInterruptionIsAnError(CapturedOutput output) {
		schedule(() -> {
			throw new IllegalStateException(new InterruptedException());
		}).run((context) -> this.started.acquire(2));
		assertThat(output).contains(FAILED).doesNotContain(INTERRUPTED);
	}

	@Test
	void endOfTheApplicationIsNotAnError(CapturedOutput output) {
		this.runner.withBean(Background.class, () -> new Background(this.started))
			.run((context) -> this.started.acquire());
		assertOneLine(output);
	}

	/** A scheduler does not wait for a call that it has begun. */
	@Test
	void callAfterTheEndOfTheApplicationDoesNothing() {
		AtomicReference<Schedule> bean = new AtomicReference<>();
		schedule(() -> {
		}).run((context) -> {
			this.started.acquire();
			bean.set(context.getBean(Schedule.class));
		});
		assertThatNoException().isThrownBy(requireNonNull(bean.get())::work);
	}

	/** The job starts again when its failure was handled and this instance leads. */
	private void loseLeadership(Function<InterruptedException, RuntimeException> failure) {
		schedule(() -> {
			try {
				new CountDownLatch(1).await();
			}
			catch (InterruptedException ex) {
				throw failure.apply(ex);
			}
		}).run((context) -> {
			this.started.acquire();
			context.getBean(KvClient.class).deleteAll("leaders/");
			this.started.acquire();
		});
	}

	private ApplicationContextRunner schedule(Runnable firstRun) {
		return this.runner.withBean(Schedule.class, () -> new Schedule(this.started, firstRun));
	}

	private static void assertOneLine(CapturedOutput output) {
		assertThat(output.getAll().lines().filter((line) -> line.contains(INTERRUPTED))).singleElement()
			.asString()
			.contains("INFO", ".work");
		assertThat(output).doesNotContain("ERROR", "\tat ");
	}

	@EnableScheduling
	static class Schedule {

		private final AtomicBoolean first = new AtomicBoolean(true);

		private final Semaphore started;

		private final Runnable firstRun;

		Schedule(Semaphore started, Runnable firstRun) {
			this.started = started;
			this.firstRun = firstRun;
		}

		@KvLeaderOnly
		@Scheduled(fixedDelay = 1)
		void work() {
			this.started.release();
			if (this.first.getAndSet(false)) {
				this.firstRun.run();
			}
		}

	}

	@EnableAsync
	static class Background {

		private final Semaphore started;

		Background(Semaphore started) {
			this.started = started;
		}

		@Async
		@KvLeaderOnly
		@EventListener(KvLeadershipGrantedEvent.class)
		void work() throws InterruptedException {
			this.started.release();
			new CountDownLatch(1).await();
		}

	}

}
