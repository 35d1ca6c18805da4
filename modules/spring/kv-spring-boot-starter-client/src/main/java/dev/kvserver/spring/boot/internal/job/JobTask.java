package dev.kvserver.spring.boot.internal.job;

import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;

import static java.util.Objects.requireNonNull;

/**
 * Takes the place of Spring's task for one {@code @Scheduled} annotation of a job. It is
 * declared before the elections begin, started when Spring schedules it, and withdrawn
 * when Spring cancels it. Thread-safe.
 */
final class JobTask implements SchedulingAwareRunnable {

	private final JobRegistry registry;

	private final JobRunner runner;

	private final JobMethod method;

	private volatile @Nullable Runnable runnable;

	private volatile @Nullable TaskScheduler scheduler;

	private volatile Clock clock = Clock.systemUTC();

	/** Is {@code null} if the schedule is frequent. */
	private volatile @Nullable JobSchedule schedule;

	/** What to do at each time of the schedule; {@code null} until the start. */
	private volatile @Nullable Runnable onTime;

	JobTask(JobRegistry registry, JobRunner runner, JobMethod method) {
		this.registry = registry;
		this.runner = runner;
		this.method = method;
	}

	/** Sets Spring's task and scheduler, and returns whether this is the first call. */
	@SuppressWarnings("FutureReturnValueIgnored") // nothing is scheduled
	boolean bind(Runnable task, TaskScheduler target) {
		if (this.runnable != null) {
			return false;
		}
		this.runnable = task;
		this.scheduler = target;
		// Spring picks a scheduler for each task, and only a trigger learns its clock.
		target.schedule(task, (context) -> {
			this.clock = context.getClock();
			return null;
		});
		return true;
	}

	/** Whether the next turn makes up for a lost one, so that none needs a record. */
	boolean isFrequent(@Nullable Duration period) {
		return period != null && period.compareTo(this.registry.settings().timeToLive()) <= 0;
	}

	@Nullable ScheduledFuture<?> startFrequent(Function<Runnable, @Nullable ScheduledFuture<?>> scheduling) {
		return start(null, () -> this.runner.runFrequent(this), scheduling);
	}

	/** Schedules this task, and returns {@code null} if it will never run. */
	@Nullable ScheduledFuture<?> start(@Nullable JobSchedule times, Runnable action,
			Function<Runnable, @Nullable ScheduledFuture<?>> scheduling) {
		this.schedule = times;
		if (times != null) {
			this.runner.job().add(times);
		}
		this.onTime = action;
		ScheduledFuture<?> future = scheduling.apply(this);
		if (future == null) {
			withdraw();
			return null;
		}
		this.registry.started(this.method);
		return new Handle(future);
	}

	void withdraw() {
		// The job still needs this task's clock to find a turn that is due.
		JobSchedule times = this.schedule;
		if (times != null) {
			this.runner.job().remove(times);
		}
		if (this.runner.remove(this)) {
			this.registry.changed();
		}
	}

	boolean isStarted() {
		return this.onTime != null;
	}

	JobRunner runner() {
		return this.runner;
	}

	JobMethod method() {
		return this.method;
	}

	/** Returns Spring's task, which calls the method within its observation. */
	Runnable runnable() {
		return requireNonNull(this.runnable);
	}

	TaskScheduler scheduler() {
		return requireNonNull(this.scheduler);
	}

	Clock clock() {
		return this.clock;
	}

	@Override
	public void run() {
		requireNonNull(this.onTime).run();
	}

	@Override
	public @Nullable String getQualifier() {
		return (this.runnable instanceof SchedulingAwareRunnable task) ? task.getQualifier() : null;
	}

	@Override
	public String toString() {
		return String.valueOf(this.runnable);
	}

	/** Withdraws the task when it is cancelled, as at the destruction of its bean. */
	private final class Handle implements ScheduledFuture<@Nullable Object> {

		private final ScheduledFuture<?> future;

		Handle(ScheduledFuture<?> future) {
			this.future = future;
		}

		@Override
		public boolean cancel(boolean mayInterruptIfRunning) {
			boolean cancelled = this.future.cancel(mayInterruptIfRunning);
			withdraw();
			return cancelled;
		}

		@Override
		public boolean isCancelled() {
			return this.future.isCancelled();
		}

		@Override
		public boolean isDone() {
			return this.future.isDone();
		}

		@Override
		public @Nullable Object get() throws InterruptedException, ExecutionException {
			return this.future.get();
		}

		@Override
		public @Nullable Object get(long timeout, TimeUnit unit)
				throws InterruptedException, ExecutionException, TimeoutException {
			return this.future.get(timeout, unit);
		}

		@Override
		public long getDelay(TimeUnit unit) {
			return this.future.getDelay(unit);
		}

		@Override
		public int compareTo(Delayed other) {
			return this.future.compareTo(other);
		}

	}

}
