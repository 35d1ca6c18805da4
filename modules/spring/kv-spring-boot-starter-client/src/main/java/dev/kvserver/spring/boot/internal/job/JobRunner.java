package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;

import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.leader.ScheduledCall;
import dev.kvserver.spring.boot.internal.leader.Turn;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.Trigger;

/**
 * Runs the turns of a {@link Job}. A turn runs Spring's own task on Spring's scheduler,
 * so it has the observation and the error handling of any scheduled method. The runner
 * outlives a bean that is refreshed. Thread-safe.
 */
final class JobRunner implements JobHost, JobState {

	private static final Log logger = LogFactory.getLog(JobRunner.class);

	private final RoleJobs role;

	private final String name;

	private final Job job;

	private final List<JobTask> tasks = new CopyOnWriteArrayList<>();

	private final LongAdder superseded = new LongAdder();

	private final Throttle frequentWarnings = new Throttle(Duration.ofMinutes(10));

	private volatile boolean scoped;

	/** Guarded by this. */
	private @Nullable Future<?> wakeUp;

	JobRunner(RoleJobs role, String name) {
		this.role = role;
		this.name = name;
		this.job = new Job(name, this);
	}

	Job job() {
		return this.job;
	}

	void add(JobTask task) {
		this.scoped = task.method().scoped();
		this.tasks.add(task);
	}

	/** Removes a task, and returns whether it was there. */
	boolean remove(JobTask task) {
		boolean removed = this.tasks.remove(task);
		if (this.tasks.isEmpty()) {
			cancelWakeUp();
		}
		this.role.update();
		return removed;
	}

	/**
	 * Whether this instance has the job, or will have it when the context has started.
	 */
	boolean isDeclared() {
		return !this.tasks.isEmpty();
	}

	/** Returns the started task of the newest bean, if there is one. */
	private @Nullable JobTask task() {
		return this.tasks.stream().filter(JobTask::isStarted).reduce((_, newer) -> newer).orElse(null);
	}

	/**
	 * In the job's runner, updates the record and schedules the next turn. Blocks, but
	 * does not wait for the scheduler, whose only thread may be busy with another job.
	 */
	void check() {
		if (this.job.prepareTurn()) {
			wakeAt(now());
		}
	}

	/** Returns a task that runs the turn that is due, if there is one. */
	Runnable newAttempt() {
		return new Attempt();
	}

	/** Runs a turn that has no record, unless a recorded turn waits for its place. */
	void runFrequent(JobTask task) {
		if (claim() == null) {
			return;
		}
		if (this.job.isWaiting()) {
			newAttempt().run();
		}
		else if (!this.role.isPaused(this.name)) {
			ScheduledCall.run(task.runnable(), new Turn.Gate(this::claim, () -> followed(this.job.beginUnrecorded())));
		}
	}

	/** Lets another instance take a job whose bean was destroyed during the turn. */
	private @Nullable Turn followed(@Nullable Turn turn) {
		return (turn == null) ? null : (outcome) -> turn.end(outcome).thenRun(() -> {
			if (!isDeclared()) {
				this.role.update();
			}
		});
	}

	/** Returns the trigger of a frequent schedule, which reports the times it skips. */
	Trigger countingMisses(JobSchedule.Cron cron) {
		return (context) -> {
			Instant last = context.lastScheduledExecution();
			Instant next = cron.trigger().nextExecution(context);
			Instant first = (last != null) ? cron.next(last) : null;
			if (first != null && next != null && first.isBefore(next) && claim() != null
					&& !this.role.isPaused(this.name)) {
				long count = cron.countSuperseded(first, next);
				this.superseded.add(count);
				if (this.frequentWarnings.tryAcquire()) {
					new Omission(Omission.Reason.SUPERSEDED, first, next, count).log(this.name);
				}
			}
			return next;
		};
	}

	@Override
	public JobReport report() {
		return JobReport.of(this.role.name(), this.name, this.role.isPaused(this.name), this.job.record());
	}

	@Override
	public boolean isRecorded() {
		return this.job.isRecorded();
	}

	@Override
	public Duration overdue() {
		return this.role.isPaused(this.name) ? Duration.ZERO : this.job.overdue();
	}

	@Override
	public long supersededTurns() {
		return this.superseded.sum();
	}

	@Override
	public Instant now() {
		JobTask task = task();
		return (task != null) ? task.clock().instant() : Instant.now();
	}

	@Override
	public String identity() {
		return this.role.identity();
	}

	@Override
	public boolean isRepeatable() {
		JobTask task = task();
		return task != null && task.method().repeatable();
	}

	@Override
	public @Nullable KvOwnership claim() {
		return (task() != null) ? this.role.claim(this.name) : null;
	}

	@Override
	public JobKeys read() {
		return this.role.folder().read(this.name, this.scoped);
	}

	@Override
	public CompletableFuture<JobKeys> write(KvOwnership claim, JobKeys expected, JobRecord record,
			Duration timeToLive) {
		return this.role.folder().write(this.name, claim, expected, record, timeToLive);
	}

	@Override
	public CompletableFuture<?> writeCopy(KvOwnership claim, JobRecord record, long revision) {
		return this.role.folder().writeCopy(this.name, claim, record, revision);
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // the next check tries again
	public void dropNote(String note) {
		this.role.folder().dropNote(this.name, note);
	}

	@Override
	public void report(Omission omission) {
		this.superseded.add(omission.superseded());
		omission.log(this.name);
	}

	@Override
	public synchronized void wakeAt(Instant time) {
		cancelWakeUp();
		JobTask task = task();
		try {
			if (task != null && claim() != null) {
				this.wakeUp = task.scheduler().schedule(new Attempt(), time);
			}
		}
		catch (RejectedExecutionException ex) {
			logger.debug("The scheduler has stopped", ex);
		}
	}

	/** A scheduler can be set to wait for its delayed tasks when it shuts down. */
	synchronized void cancelWakeUp() {
		if (this.wakeUp != null) {
			this.wakeUp.cancel(false);
		}
	}

	/**
	 * Runs the turn that is due. If the method is then called again, by
	 * {@code @Retryable} or by a {@code TaskDecorator} that serves several tenants, each
	 * call is a turn of its own.
	 */
	private final class Attempt implements SchedulingAwareRunnable {

		private volatile boolean tried;

		private volatile boolean begun;

		@Override
		public void run() {
			boolean due = this.tried ? this.begun : JobRunner.this.job.prepareTurn();
			this.tried = true;
			JobTask task = task();
			if (due && task != null) {
				ScheduledCall.run(task.runnable(), new Turn.Gate(JobRunner.this::claim, this::begin));
			}
		}

		private @Nullable Turn begin() {
			Turn turn = JobRunner.this.job.begin(this.begun ? Job.Demand.AGAIN : Job.Demand.IF_DUE);
			this.begun = turn != null;
			return followed(turn);
		}

		@Override
		public @Nullable String getQualifier() {
			JobTask task = task();
			return (task != null) ? task.getQualifier() : null;
		}

		@Override
		public String toString() {
			return JobRunner.this.name;
		}

	}

}
