package dev.kvserver.spring.boot.internal.job;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import dev.kvserver.spring.boot.internal.job.JobSchedule.Interval.Kind;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.ScheduledTask;

/**
 * Stands between {@code @Scheduled} and the application's scheduler. It learns the
 * schedules of the jobs as Spring has resolved them, and replaces their tasks with
 * {@link JobTask}s. All other tasks pass unchanged.
 */
@SuppressWarnings("NullAway") // a mocked scheduler returns no futures, which Spring
								// accepts
final class JobScheduler implements TaskScheduler {

	/** A task is not recognized by its identity, since an agent may have wrapped it. */
	private static final ScopedValue<JobTask> CURRENT = ScopedValue.newInstance();

	private final TaskScheduler scheduler;

	JobScheduler(TaskScheduler scheduler) {
		this.scheduler = scheduler;
	}

	/** Runs an action, whose first call of a scheduler is for the given task. */
	static @Nullable ScheduledTask scheduling(JobTask job, Supplier<@Nullable ScheduledTask> action) {
		return ScopedValue.where(CURRENT, job).<@Nullable ScheduledTask, RuntimeException>call(action::get);
	}

	TaskScheduler target() {
		return this.scheduler;
	}

	@Override
	public Clock getClock() {
		return this.scheduler.getClock();
	}

	@Override
	public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
		JobTask job = bind(task);
		if (job == null) {
			return this.scheduler.schedule(task, trigger);
		}
		JobSchedule.Cron cron = new JobSchedule.Cron(trigger, job.clock().getZone(), job.clock().instant());
		if (job.isFrequent(cron.period())) {
			return job.startFrequent((each) -> this.scheduler.schedule(each, job.runner().countingMisses(cron)));
		}
		CronTicks ticks = new CronTicks(cron, job.runner());
		return job.start(cron, ticks, (each) -> this.scheduler.schedule(each, ticks));
	}

	@Override
	public ScheduledFuture<?> schedule(Runnable task, Instant startTime) {
		JobTask job = bind(task);
		if (job == null) {
			return this.scheduler.schedule(task, startTime);
		}
		return job.start(new JobSchedule.Once(startTime), () -> {
			job.runner().job().announceOwn(startTime);
			job.runner().check();
		}, (each) -> this.scheduler.schedule(each, startTime));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant startTime, Duration period) {
		return every(task, period, Kind.RATE, until(startTime),
				(each) -> this.scheduler.scheduleAtFixedRate(each, startTime, period));
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
		return every(task, period, Kind.RATE, Duration.ZERO,
				(each) -> this.scheduler.scheduleAtFixedRate(each, period));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant startTime, Duration delay) {
		return every(task, delay, Kind.DELAY, until(startTime),
				(each) -> this.scheduler.scheduleWithFixedDelay(each, startTime, delay));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
		return every(task, delay, Kind.DELAY, Duration.ZERO,
				(each) -> this.scheduler.scheduleWithFixedDelay(each, delay));
	}

	private Duration until(Instant time) {
		return Duration.between(getClock().instant(), time).truncatedTo(ChronoUnit.MILLIS);
	}

	private @Nullable ScheduledFuture<?> every(Runnable task, Duration period, Kind kind, Duration initialDelay,
			Function<Runnable, @Nullable ScheduledFuture<?>> schedule) {
		JobTask job = bind(task);
		if (job == null) {
			return schedule.apply(task);
		}
		JobSchedule interval = new JobSchedule.Interval(period, kind, initialDelay,
				job.clock().instant().truncatedTo(ChronoUnit.MILLIS));
		return job.isFrequent(period) ? job.startFrequent(schedule)
				: job.start(interval, job.runner()::check, schedule);
	}

	/** Returns the replacement of a task, or {@code null} if it belongs to no job. */
	private @Nullable JobTask bind(Runnable task) {
		return (CURRENT.isBound() && CURRENT.get().bind(task, this.scheduler)) ? CURRENT.get() : null;
	}

}
