package dev.kvserver.spring.boot.internal.job;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/**
 * Stands between {@code @Scheduled} and the application's scheduler. It learns the
 * schedules of the jobs as Spring has resolved them, and replaces their tasks with
 * {@link JobTask}s. All other tasks pass unchanged.
 */
final class JobScheduler implements TaskScheduler {

	/** The number of turns from which the period of a cron expression is averaged. */
	private static final int SAMPLED_TURNS = 60;

	private final TaskScheduler scheduler;

	private final ScheduledJobs jobs;

	JobScheduler(TaskScheduler scheduler, ScheduledJobs jobs) {
		this.scheduler = scheduler;
		this.jobs = jobs;
	}

	@Override
	public Clock getClock() {
		return this.scheduler.getClock();
	}

	@Override
	public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
		List<JobRunner> runners = (trigger instanceof CronTrigger)
				? this.jobs.runners(task, () -> period(trigger), this.scheduler) : List.of();
		if (runners.isEmpty()) {
			return this.scheduler.schedule(task, trigger);
		}
		CronTimes times = new CronTimes(trigger);
		runners.forEach((runner) -> runner.job().startAt(JobRecord.NEVER));
		return new JobTask(task, runners, () -> {
			Instant time = times.take();
			runners.forEach((runner) -> runner.announce(time));
		}).<@Nullable ScheduledFuture<?>>schedule((replacement) -> this.scheduler.schedule(replacement, times));
	}

	@Override
	public ScheduledFuture<?> schedule(Runnable task, Instant startTime) {
		List<JobRunner> runners = this.jobs.runners(task, () -> null, this.scheduler);
		if (runners.isEmpty()) {
			return this.scheduler.schedule(task, startTime);
		}
		runners.forEach((runner) -> runner.job().startAt(startTime));
		return new JobTask(task, runners,
				() -> runners.forEach((runner) -> runner.job().announce(startTime, Job.ANY_LEADER)))
			.schedule((replacement) -> this.scheduler.schedule(replacement, startTime));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant startTime, Duration period) {
		return every(task, period, false, until(startTime),
				(each) -> this.scheduler.scheduleAtFixedRate(each, startTime, period));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
		return every(task, period, false, Duration.ZERO, (each) -> this.scheduler.scheduleAtFixedRate(each, period));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant startTime, Duration delay) {
		return every(task, delay, true, until(startTime),
				(each) -> this.scheduler.scheduleWithFixedDelay(each, startTime, delay));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
		return every(task, delay, true, Duration.ZERO, (each) -> this.scheduler.scheduleWithFixedDelay(each, delay));
	}

	private Duration until(Instant time) {
		return Duration.between(getClock().instant(), time).truncatedTo(ChronoUnit.MILLIS);
	}

	private ScheduledFuture<?> every(Runnable task, Duration period, boolean fromEnd, Duration initialDelay,
			Function<Runnable, ScheduledFuture<?>> schedule) {
		List<JobRunner> runners = this.jobs.runners(task, () -> period, this.scheduler);
		if (runners.isEmpty()) {
			return schedule.apply(task);
		}
		runners.forEach((runner) -> runner.job().addInterval(period, fromEnd, initialDelay));
		return new JobTask(task, runners, () -> {
		}).schedule(schedule);
	}

	/** Begins at a fixed time, so that all instances get the same result. */
	private static @Nullable Duration period(Trigger cron) {
		Instant first = next(cron, Instant.EPOCH, ZoneOffset.UTC);
		Instant last = first;
		for (int turn = 0; turn < SAMPLED_TURNS && last != null; turn++) {
			last = next(cron, last, ZoneOffset.UTC);
		}
		return (first != null && last != null) ? Duration.between(first, last).dividedBy(SAMPLED_TURNS) : null;
	}

	private static @Nullable Instant next(Trigger cron, Instant after, ZoneId zone) {
		return cron.nextExecution(new SimpleTriggerContext(Clock.fixed(after, zone)));
	}

	/**
	 * Notes the times that a trigger gives the scheduler, each of which runs the task.
	 */
	private static final class CronTimes implements Trigger {

		private final Trigger cron;

		private final Queue<Instant> times = new ConcurrentLinkedQueue<>();

		private volatile Clock clock = Clock.systemUTC();

		CronTimes(Trigger cron) {
			this.cron = cron;
		}

		@Override
		public @Nullable Instant nextExecution(TriggerContext context) {
			this.clock = context.getClock();
			Instant time = this.cron.nextExecution(context);
			if (time != null) {
				this.times.add(time);
			}
			return time;
		}

		/** Returns the time of the current run or, if it is late, the latest one due. */
		Instant take() {
			Instant time = this.times.remove();
			while (true) {
				Instant later = next(this.cron, time, this.clock.getZone());
				if (later == null || later.isAfter(this.clock.instant())) {
					return time;
				}
				time = later;
			}
		}

	}

}
