package dev.kvserver.spring.boot.internal.job;

import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.SchedulingAwareRunnable;

/**
 * Takes the place of Spring's task for one {@code @Scheduled} annotation, and only runs
 * that task if a job is due. Thread-safe.
 */
final class JobTask implements SchedulingAwareRunnable {

	private final Runnable runnable;

	private final List<JobRunner> jobs;

	private final Runnable onTime;

	private volatile @Nullable ScheduledFuture<?> future;

	/**
	 * Creates the task.
	 * @param runnable the task of Spring
	 * @param jobs the jobs that it may belong to, one for each bean with its method
	 * @param onTime tells the jobs that a time of the schedule has come
	 */
	JobTask(Runnable runnable, List<JobRunner> jobs, Runnable onTime) {
		this.runnable = runnable;
		this.jobs = jobs;
		this.onTime = onTime;
	}

	<F extends @Nullable ScheduledFuture<?>> F schedule(Function<Runnable, F> scheduler) {
		this.jobs.forEach((job) -> job.add(this));
		F scheduled = scheduler.apply(this);
		this.future = scheduled;
		this.jobs.forEach(JobRunner::check);
		return scheduled;
	}

	Runnable runnable() {
		return this.runnable;
	}

	boolean isCancelled() {
		ScheduledFuture<?> scheduled = this.future;
		return scheduled != null && scheduled.isCancelled();
	}

	@Override
	public void run() {
		this.onTime.run();
		this.jobs.forEach(JobRunner::run);
	}

	@Override
	public @Nullable String getQualifier() {
		return (this.runnable instanceof SchedulingAwareRunnable task) ? task.getQualifier() : null;
	}

	@Override
	public String toString() {
		return this.runnable.toString();
	}

}
