package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;

/**
 * The trigger and the task of a cron expression. It notes the times that it gives the
 * scheduler, and announces each one when the scheduler runs the task. Thread-safe.
 * <p>
 * A {@code TaskDecorator} can run the task several times for one time, as for several
 * tenants. Such a run comes on the thread of the first one, before that thread has asked
 * for the next time.
 */
final class CronTicks implements Trigger, Runnable {

	/** How much earlier than its time a task can run, since timers drift. */
	private static final Duration MAX_DRIFT = Duration.ofSeconds(1);

	private final JobSchedule.Cron cron;

	private final JobRunner runner;

	private final Queue<Instant> times = new ConcurrentLinkedQueue<>();

	@SuppressWarnings("ThreadLocalUsage") // each schedule has its own
	private final ThreadLocal<@Nullable Runnable> current = new ThreadLocal<>();

	CronTicks(JobSchedule.Cron cron, JobRunner runner) {
		this.cron = cron;
		this.runner = runner;
	}

	@Override
	public @Nullable Instant nextExecution(TriggerContext context) {
		this.current.remove();
		Instant time = this.cron.trigger().nextExecution(context);
		Instant last = context.lastScheduledExecution();
		if (time != null && last != null && !time.isAfter(last)) {
			// The scheduler would run the task again and again.
			time = this.cron.next(last);
		}
		if (time != null) {
			this.times.add(time);
		}
		return time;
	}

	@Override
	public void run() {
		Instant now = this.runner.now();
		Runnable attempt = this.current.get();
		Instant time = this.times.peek();
		if (time != null && (attempt == null || time.isBefore(now.plus(MAX_DRIFT))) && this.times.remove(time)) {
			this.runner.job().announce(this.cron.latest(time, now));
			attempt = this.runner.newAttempt();
			this.current.set(attempt);
		}
		if (attempt != null) {
			attempt.run();
		}
	}

}
