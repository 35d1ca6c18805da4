package dev.kvserver.spring.boot.internal.leader;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

import dev.kvserver.spring.boot.internal.support.MethodAdvisingPostProcessor;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TriggerTask;
import org.springframework.util.ClassUtils;

/**
 * Runs the jobs of a context whose last turn was skipped, when this instance becomes the
 * leader. The first turn of a job usually comes before the first election, so a job with
 * a long interval would otherwise never run in an application that is deployed often.
 * <p>
 * The additional turn runs Spring's own task on Spring's scheduler, so it has the
 * observation and the error handling of any other turn. Jobs with a cron expression are
 * left alone, since their turns are the same in all instances. Thread-safe.
 */
final class SkippedTurns {

	private static final Log logger = LogFactory.getLog(SkippedTurns.class);

	private final Map<List<Object>, Job> jobs = new ConcurrentHashMap<>();

	private volatile List<ScheduledTaskHolder> holders = List.of();

	/** A later configurer can still replace its scheduler. */
	private volatile @Nullable ScheduledTaskRegistrar registrar;

	/** Called if the context has scheduling enabled. */
	void scheduleWith(ScheduledTaskRegistrar registrar, List<ScheduledTaskHolder> holders) {
		this.holders = holders;
		this.registrar = registrar;
	}

	/** Returns the job that a call belongs to, whether it is scheduled or not. */
	Job job(ProxyMethodInvocation call, LeaderRole role) {
		Method method = call.getMethod();
		Class<?> proxy = call.getProxy().getClass();
		return this.jobs.computeIfAbsent(List.of(method, proxy, role), (any) -> new Job(
				List.of(ClassUtils.getQualifiedMethodName(method), ClassUtils.getQualifiedMethodName(method, proxy)),
				role, countSchedules(call)));
	}

	private static int countSchedules(ProxyMethodInvocation call) {
		return (int) AnnotatedElementUtils
			.findMergedRepeatableAnnotations(MethodAdvisingPostProcessor.targetMethod(call), Scheduled.class)
			.stream()
			.filter((scheduled) -> scheduled.cron().isEmpty())
			.count();
	}

	/** The calls of one method. */
	final class Job {

		/**
		 * The names by which a task tells its method, as the Actuator shows them. A
		 * reactive task has the class of the proxy in its name.
		 */
		private final List<String> names;

		private final LeaderRole role;

		/** The number of tasks that each bean has for the method, without cron tasks. */
		private final int schedules;

		/** Calls share this lock, and the additional turn runs alone. */
		private final ReadWriteLock turns = new ReentrantReadWriteLock();

		private Job(List<String> names, LeaderRole role, int schedules) {
			this.names = names;
			this.role = role;
			this.schedules = Math.max(1, schedules);
		}

		/**
		 * Makes a call, which counts as skipped until it calls {@link #started}. If it
		 * were only marked afterwards, it could miss an election in between.
		 */
		<E extends Throwable> boolean call(Call<E> call) throws E {
			this.turns.readLock().lock();
			try {
				this.role.skipped().add(this);
				return call.run();
			}
			finally {
				this.turns.readLock().unlock();
			}
		}

		void started() {
			this.role.skipped().remove(this);
		}

		/** Schedules the additional turn. Does not block. */
		@SuppressWarnings("FutureReturnValueIgnored") // the scheduler handles failures
		void catchUp() {
			ScheduledTaskRegistrar configured = SkippedTurns.this.registrar;
			TaskScheduler known = (configured != null) ? configured.getScheduler() : null;

			List<Task> tasks = SkippedTurns.this.holders.stream()
				.flatMap((holder) -> holder.getScheduledTasks().stream())
				.map(ScheduledTask::getTask)
				.filter((task) -> !(task instanceof TriggerTask) && this.names.contains(task.toString()))
				.toList();
			if (known == null || tasks.isEmpty()) {
				return;
			}
			try {
				known.schedule(new AdditionalTurn(this, tasks), known.getClock().instant());
			}
			catch (RejectedExecutionException ex) {
				logger.debug("The scheduler has stopped", ex);
			}
		}

		private void runIfSkipped(List<Task> tasks) {
			if (!this.role.skipped().contains(this)) {
				return;
			}
			this.turns.writeLock().lock();
			try {
				if (this.role.skipped().contains(this)) {
					// Spring lists the tasks bean by bean, and each bean gets one turn.
					for (int index = 0; index < tasks.size(); index += this.schedules) {
						tasks.get(index).getRunnable().run();
					}
				}
			}
			finally {
				this.turns.writeLock().unlock();
			}
		}

	}

	/**
	 * A call that is skipped unless this instance is the leader.
	 *
	 * @param <E> the type of its exception
	 */
	@FunctionalInterface
	interface Call<E extends Throwable> {

		/** Returns whether the method was called. */
		boolean run() throws E;

	}

	/** Runs on the scheduler that the job names. */
	private static final class AdditionalTurn implements SchedulingAwareRunnable {

		private final Job job;

		private final List<Task> tasks;

		AdditionalTurn(Job job, List<Task> tasks) {
			this.job = job;
			this.tasks = tasks;
		}

		@Override
		public void run() {
			this.job.runIfSkipped(this.tasks);
		}

		@Override
		public @Nullable String getQualifier() {
			return (this.tasks.get(0).getRunnable() instanceof SchedulingAwareRunnable task) ? task.getQualifier()
					: null;
		}

	}

}
