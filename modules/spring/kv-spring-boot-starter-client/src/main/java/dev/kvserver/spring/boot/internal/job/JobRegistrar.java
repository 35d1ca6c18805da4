package dev.kvserver.spring.boot.internal.job;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import dev.kvserver.api.internal.Text;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;

/**
 * Tells a {@link JobScheduler} which of Spring's tasks belong to jobs. Spring passes a
 * task when it finds the annotation, and again when the scheduler has been chosen. A
 * schedule that is turned off has no task.
 */
final class JobRegistrar extends ScheduledTaskRegistrar {

	private static final Log logger = LogFactory.getLog(JobRegistrar.class);

	private static final ScopedValue<Supplier<@Nullable JobTask>> DECLARATION = ScopedValue.newInstance();

	/** The tasks of jobs that wait for the scheduler. */
	private final Map<Task, JobTask> waiting = new ConcurrentHashMap<>();

	/**
	 * Runs the registration of one annotation.
	 * @param declaration declares a task of the job, or returns {@code null} if the
	 * method is no job
	 */
	void register(Supplier<@Nullable JobTask> declaration, Runnable registration) {
		ScopedValue.where(DECLARATION, declaration).run(registration);
	}

	@Override
	public void setTaskScheduler(TaskScheduler scheduler) {
		super.setTaskScheduler(new JobScheduler(scheduler));
	}

	@Override
	public void setScheduler(@Nullable Object scheduler) {
		super.setScheduler(scheduler);
		TaskScheduler given = getScheduler();
		if (given != null) {
			setTaskScheduler(given);
		}
	}

	@Override
	public @Nullable TaskScheduler getScheduler() {
		TaskScheduler scheduler = super.getScheduler();
		return (scheduler instanceof JobScheduler wrapper) ? wrapper.target() : scheduler;
	}

	@Override
	public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
		return schedule(task, () -> super.scheduleCronTask(task));
	}

	@Override
	public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
		return schedule(task, () -> super.scheduleFixedRateTask(task));
	}

	@Override
	public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
		return schedule(task, () -> super.scheduleFixedDelayTask(task));
	}

	@Override
	public @Nullable ScheduledTask scheduleOneTimeTask(OneTimeTask task) {
		return schedule(task, () -> super.scheduleOneTimeTask(task));
	}

	private @Nullable ScheduledTask schedule(Task task, Supplier<@Nullable ScheduledTask> scheduling) {
		JobTask job = DECLARATION.isBound() ? DECLARATION.get().get() : this.waiting.remove(task);
		if (job == null) {
			return scheduling.get();
		}
		if (getScheduler() == null) {
			this.waiting.put(task, job);
		}
		return JobScheduler.scheduling(job, scheduling);
	}

	/**
	 * Schedules the tasks that the configurers have left in place. This instance does not
	 * have the jobs that still wait afterwards.
	 */
	@Override
	public void afterPropertiesSet() {
		super.afterPropertiesSet();
		for (JobTask job : this.waiting.values()) {
			logger.warn("""
					A SchedulingConfigurer has removed or replaced a task of the job %s, so this instance does not \
					run that schedule as a job. A replacement only runs in the leader, has no record, and cannot be \
					paused. To wrap the turns of a job, give the scheduler a TaskDecorator"""
				.formatted(Text.quote(job.method().name())));
			job.withdraw();
		}
		this.waiting.clear();
	}

	@Override
	public void destroy() {
		super.destroy();
		this.waiting.values().forEach(JobTask::withdraw);
	}

}
