package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Checks;

/**
 * A clock that only changes when it is advanced. Thread-safe.
 * <p>
 * Tests should use {@link TestKv#advance}, which also waits for the server.
 */
final class VirtualClock implements Clock {

	private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

	/** Guarded by this. */
	private final PriorityQueue<Alarm> alarms = new PriorityQueue<>(Comparator.comparingLong(Alarm::nanos));

	/** A whole second, so that values expire exactly after their time to live. */
	private final Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);

	private volatile long nanos;

	@Override
	public long nanoTime() {
		return this.nanos;
	}

	/**
	 * The time at which this clock was created, plus the time by which it was advanced.
	 */
	@Override
	public Instant now() {
		return this.start.plusNanos(this.nanos);
	}

	@Override
	public Runnable onMove(Runnable listener) {
		this.listeners.add(listener);
		return () -> this.listeners.remove(listener);
	}

	/**
	 * Advances the clock. Runs tasks that are due on the calling thread.
	 * @param time the time to advance the clock by, not negative
	 */
	public void advance(Duration time) {
		Checks.require(!time.isNegative(), "time", time, "0 or more");
		List<Alarm> due = new ArrayList<>();
		synchronized (this) {
			this.nanos = this.nanos + time.toNanos();
			while (!this.alarms.isEmpty() && this.alarms.element().nanos <= this.nanos) {
				due.add(this.alarms.remove());
			}
		}
		this.listeners.forEach(Runnable::run);
		due.forEach((alarm) -> alarm.action.run());
	}

	/**
	 * Schedules a task.
	 * @param time the delay
	 * @param action the task, which is run by the thread that advances the clock
	 * @return cancels the task
	 */
	synchronized Runnable schedule(Duration time, Runnable action) {
		Alarm alarm = new Alarm(this.nanos + time.toNanos(), action);
		this.alarms.add(alarm);
		return () -> cancel(alarm);
	}

	private synchronized void cancel(Alarm alarm) {
		this.alarms.remove(alarm);
	}

	/** Not a record, since alarms with the same time and action are different. */
	private static final class Alarm {

		private final long nanos;

		private final Runnable action;

		Alarm(long nanos, Runnable action) {
			this.nanos = nanos;
			this.action = action;
		}

		long nanos() {
			return this.nanos;
		}

	}

}
