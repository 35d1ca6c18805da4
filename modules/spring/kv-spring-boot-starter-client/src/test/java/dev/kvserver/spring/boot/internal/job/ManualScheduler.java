package dev.kvserver.spring.boot.internal.job;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** Runs its tasks when a test tells it to, by the clock of the test. */
final class ManualScheduler implements TaskScheduler {

	private final Clock clock;

	private final List<Entry> entries = new CopyOnWriteArrayList<>();

	private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();

	private volatile TaskDecorator decorator = (task) -> task;

	ManualScheduler(InstantSource time) {
		this.clock = time.withZone(ZoneOffset.UTC);
	}

	/** Runs the tasks that are due, and those that they make due. */
	void runDue() {
		for (boolean ran = true; ran;) {
			ran = false;
			for (Entry entry : List.copyOf(this.entries)) {
				if (!entry.time.isAfter(this.clock.instant()) && this.entries.remove(entry) && !entry.isCancelled()) {
					entry.run();
					ran = true;
				}
			}
		}
	}

	void decorate(TaskDecorator wrapper) {
		this.decorator = wrapper;
	}

	List<RuntimeException> failures() {
		return this.failures;
	}

	@Override
	public Clock getClock() {
		return this.clock;
	}

	@Override
	public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
		Instant first = trigger.nextExecution(new SimpleTriggerContext(this.clock));
		return (first != null) ? add(task, first, trigger) : null;
	}

	@Override
	public ScheduledFuture<?> schedule(Runnable task, Instant startTime) {
		return add(task, startTime, (_) -> null);
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant startTime, Duration period) {
		return scheduleWithFixedDelay(task, startTime, period);
	}

	@Override
	public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
		return scheduleWithFixedDelay(task, period);
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant startTime, Duration delay) {
		return add(task, startTime, (_) -> this.clock.instant().plus(delay));
	}

	@Override
	public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
		return scheduleWithFixedDelay(task, this.clock.instant(), delay);
	}

	private Entry add(Runnable task, Instant time, Trigger next) {
		Entry entry = new Entry(task, time, next);
		this.entries.add(entry);
		return entry;
	}

	private final class Entry extends CompletableFuture<Object> implements ScheduledFuture<Object> {

		private final Runnable task;

		private final Trigger next;

		private volatile Instant time;

		Entry(Runnable task, Instant time, Trigger next) {
			this.task = task;
			this.time = time;
			this.next = next;
		}

		void run() {
			try {
				ManualScheduler.this.decorator.decorate(this.task).run();
			}
			catch (RuntimeException ex) {
				ManualScheduler.this.failures.add(ex);
			}
			SimpleTriggerContext context = new SimpleTriggerContext(getClock());
			context.update(this.time, this.time, getClock().instant());
			Instant later = this.next.nextExecution(context);
			if (later != null) {
				this.time = later;
				ManualScheduler.this.entries.add(this);
			}
		}

		@Override
		public long getDelay(TimeUnit unit) {
			return unit.convert(Duration.between(getClock().instant(), this.time));
		}

		@Override
		public int compareTo(Delayed other) {
			return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
		}

	}

}
