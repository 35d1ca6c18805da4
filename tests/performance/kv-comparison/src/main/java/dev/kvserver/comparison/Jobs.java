package dev.kvserver.comparison;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;

import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;

import static java.util.Objects.requireNonNull;

/**
 * The workload of jobs, whose turns follow each other without a pause. A turn only ends
 * when a caller asks for it, so the job rests while other rows are measured.
 */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
class Jobs {

	private final Semaphore wanted = new Semaphore(0);

	private final Semaphore done = new Semaphore(0);

	void awaitTurn() {
		this.wanted.release();
		this.done.acquireUninterruptibly();
	}

	private void work() {
		this.wanted.acquireUninterruptibly();
		this.done.release();
	}

	@Component
	@Profile("jobs & kv")
	static class RecordedJob {

		private final Jobs jobs;

		RecordedJob(Jobs jobs) {
			this.jobs = jobs;
		}

		@KvLeaderOnly
		@Scheduled(fixedDelayString = "1m")
		public void run() {
			this.jobs.work();
		}

	}

	@Component
	@Profile("jobs & jdbc")
	static class ShedLockJob {

		private final Runnable work;

		private final LockingTaskExecutor executor;

		ShedLockJob(Jobs jobs, LockProvider locks) {
			this.work = jobs::work;
			this.executor = new DefaultLockingTaskExecutor(locks);
		}

		@Scheduled(fixedDelay = 1, timeUnit = TimeUnit.NANOSECONDS)
		public void run() {
			this.executor.executeWithLock(this.work,
					new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO));
		}

	}

	/**
	 * Skips the time until the next task, since a job with a short period has no record.
	 */
	@Component
	@Profile("jobs")
	@SuppressWarnings("serial")
	static class SkippingScheduler extends ThreadPoolTaskScheduler {

		private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());

		SkippingScheduler() {
			setClock(new Clock() {

				@Override
				public Instant instant() {
					return requireNonNull(SkippingScheduler.this.now.get());
				}

				@Override
				public ZoneId getZone() {
					return ZoneOffset.UTC;
				}

				@Override
				public Clock withZone(ZoneId zone) {
					throw new UnsupportedOperationException("The job has no zone");
				}

			});
		}

		@Override
		public ScheduledFuture<?> schedule(Runnable task, Instant time) {
			this.now.updateAndGet((old) -> time.isAfter(old) ? time : old);
			return super.schedule(task, time);
		}

	}

}
