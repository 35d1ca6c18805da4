package dev.kvserver.spring.boot.internal.leader;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** The scheduled methods of a context that only run on the leader. Thread-safe. */
final class ScheduledJobs implements SchedulingConfigurer {

	private final Supplier<LeadershipLifecycle> leadership;

	private final BooleanSupplier laterBeans;

	private final Map<String, JobMethod> methods = new ConcurrentHashMap<>();

	private final Map<String, JobRunner> runners = new ConcurrentHashMap<>();

	/**
	 * Creates the jobs.
	 * @param laterBeans tells whether a bean that does not exist yet may add a method
	 */
	ScheduledJobs(Supplier<LeadershipLifecycle> leadership, BooleanSupplier laterBeans) {
		this.laterBeans = laterBeans;
		this.leadership = leadership;
	}

	/** Adds a method. A scoped bean that is created again replaces its predecessor. */
	void add(JobMethod method) {
		this.methods.put(method.name(), method);
		JobRunner replaced = this.runners.remove(method.name());
		if (replaced != null) {
			replaced.close();
		}
	}

	@Override
	public void configureTasks(ScheduledTaskRegistrar registrar) {
		TaskScheduler scheduler = registrar.getScheduler();
		if (scheduler != null && (!this.methods.isEmpty() || this.laterBeans.getAsBoolean())) {
			registrar.setTaskScheduler(new JobScheduler(scheduler, this));
		}
	}

	/**
	 * Returns the jobs that a task may belong to, or none if its turns need no record.
	 * @param period provides the time between its turns, {@code null} if it has none
	 */
	List<JobRunner> runners(Runnable task, Supplier<@Nullable Duration> period, TaskScheduler scheduler) {
		List<JobMethod> matching = this.methods.values().stream().filter((method) -> method.matches(task)).toList();
		if (matching.isEmpty()) {
			return List.of();
		}
		LeadershipLifecycle lifecycle = this.leadership.get();
		Duration between = period.get();
		if (between != null && between.compareTo(lifecycle.settings().timeToLive()) <= 0) {
			return List.of();
		}
		return matching.stream().map((method) -> this.runners.computeIfAbsent(method.name(), (_) -> {
			ScheduledCall.prepare((Advised) method.bean());
			JobRunner runner = lifecycle.newRunner(method, scheduler);
			runner.useClockOf(task);
			return runner;
		})).toList();
	}

	void close() {
		this.runners.values().forEach(JobRunner::close);
	}

}
