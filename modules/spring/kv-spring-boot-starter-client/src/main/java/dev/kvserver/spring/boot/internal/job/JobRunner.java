package dev.kvserver.spring.boot.internal.job;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.leader.LeaderRole;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.internal.leader.ScheduledCall;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;

/**
 * Runs the turns of a {@link Job}. A turn runs Spring's own task on Spring's scheduler,
 * so it has the observation and the error handling of any scheduled method. Thread-safe.
 */
final class JobRunner implements Job.Host, LeaderRole.Follower, SchedulingAwareRunnable {

	private static final Log logger = LogFactory.getLog(JobRunner.class);

	private final JobMethod method;

	private final LeaderRole role;

	private final TaskScheduler scheduler;

	private final Job job;

	private final JobKey key;

	/** The tasks that may call the method. Some can belong to other beans. */
	private final List<JobTask> tasks = new CopyOnWriteArrayList<>();

	private volatile Clock clock = Clock.systemUTC();

	/** Guarded by this. */
	private @Nullable Future<?> wakeUp;

	JobRunner(JobMethod method, LeaderRole role, KvClient client, LeadershipLifecycle.Settings settings,
			TaskScheduler scheduler) {
		this.method = method;
		this.role = role;
		this.scheduler = scheduler;
		this.job = new Job(method.name(), settings.identity(), method.repeatable(), this);
		this.key = new JobKey(client, settings.prefix(), role.name(), method.name(), this::changed);
	}

	Job job() {
		return this.job;
	}

	JobReport report() {
		return JobReport.of(this.role.name(), this.method.name(), this.job.record());
	}

	/** Spring picks a scheduler for each task, and only a trigger learns its clock. */
	@SuppressWarnings("FutureReturnValueIgnored") // nothing is scheduled
	void useClockOf(Runnable task) {
		this.scheduler.schedule(task, (context) -> {
			this.clock = context.getClock();
			return null;
		});
	}

	/** Adds a task, and starts to follow the record with the first one. */
	void add(JobTask task) {
		this.tasks.add(task);
		if (this.tasks.size() == 1) {
			this.key.watch();
		}
	}

	/** Notes that the time of a cron expression has come. */
	void announce(Instant time) {
		this.job.announce(time, this.role.leaderToken());
	}

	private void changed(String value) {
		this.job.remember(value);
		check();
	}

	/**
	 * On the leader, updates the record and schedules the next turn. Blocks, but does not
	 * wait for the scheduler, whose only thread may be busy with another job.
	 */
	@Override
	public void check() {
		if (this.job.isDue()) {
			wakeAt(now());
		}
	}

	@Override
	public void run() {
		if (!this.job.isDue()) {
			return;
		}
		for (JobTask task : this.tasks) {
			if (!task.isCancelled() && ScheduledCall.run(task.runnable(), this.method.bean(), this.job::begin)) {
				return;
			}
		}
	}

	@Override
	public @Nullable String getQualifier() {
		return this.tasks.getFirst().getQualifier();
	}

	@Override
	public Instant now() {
		return this.clock.instant();
	}

	@Override
	public @Nullable KvOwnership leadership() {
		return (isOpen() && !this.tasks.isEmpty()) ? this.role.leadership() : null;
	}

	@Override
	public @Nullable KvEntry read() {
		return this.key.read();
	}

	@Override
	public CompletableFuture<Long> write(KvOwnership leadership, long revision, String value, Duration timeToLive) {
		return this.key.write(leadership, revision, value, timeToLive);
	}

	@Override
	public synchronized void wakeAt(Instant time) {
		cancelWakeUp();
		try {
			if (leadership() != null) {
				this.wakeUp = this.scheduler.schedule(this, time);
			}
		}
		catch (RejectedExecutionException ex) {
			logger.debug("The scheduler has stopped", ex);
		}
	}

	/** A scheduler can be set to wait for its delayed tasks when it shuts down. */
	@Override
	public synchronized void cancelWakeUp() {
		if (this.wakeUp != null) {
			this.wakeUp.cancel(false);
		}
	}

	boolean isOpen() {
		return this.role.jobs().contains(this);
	}

	void close() {
		this.role.jobs().remove(this);
		this.key.close();
		cancelWakeUp();
	}

	@Override
	public String toString() {
		return this.method.name();
	}

}
