package dev.kvserver.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.client.internal.call.KvTimer;
import org.jspecify.annotations.Nullable;

/**
 * A timer with a clock that only {@link #advance} changes, which also runs the tasks that
 * are due.
 */
public final class VirtualTimer implements KvTimer {

	private final PriorityQueue<Task> tasks = new PriorityQueue<>(
			Comparator.comparingLong(Task::due).thenComparingLong(Task::number));

	private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

	private long now = 1_000_000_000L;

	private long count;

	@Override
	public synchronized long nanoTime() {
		return this.now;
	}

	@Override
	public Instant now() {
		return Instant.parse("2030-01-01T00:00:00Z").plusNanos(nanoTime());
	}

	@Override
	public synchronized Runnable schedule(Runnable task, Duration delay) {
		Task scheduled = new Task(this.now + delay.toNanos(), this.count++, task);
		this.tasks.add(scheduled);
		return () -> cancel(scheduled);
	}

	private synchronized void cancel(Task task) {
		this.tasks.remove(task);
	}

	@Override
	public Runnable onMove(Runnable listener) {
		this.listeners.add(listener);
		return () -> this.listeners.remove(listener);
	}

	/** Moves the clock without running the tasks that are due, as in a frozen process. */
	public synchronized void freeze(Duration time) {
		this.now += time.toNanos();
	}

	public void advance(Duration time) {
		long until = nanoTime() + time.toNanos();
		for (Task next = takeUntil(until); next != null; next = takeUntil(until)) {
			next.action.run();
		}
		synchronized (this) {
			this.now = until;
		}
		this.listeners.forEach(Runnable::run);
	}

	private synchronized @Nullable Task takeUntil(long until) {
		Task next = this.tasks.peek();
		if (next == null || next.due > until) {
			return null;
		}
		this.now = Math.max(this.now, next.due);
		return this.tasks.poll();
	}

	public synchronized int waiting() {
		return this.tasks.size();
	}

	/** Compared by identity: two tasks may be due together. */
	private static final class Task {

		private final long due;

		private final long number;

		private final Runnable action;

		Task(long due, long number, Runnable action) {
			this.due = due;
			this.number = number;
			this.action = action;
		}

		long due() {
			return this.due;
		}

		long number() {
			return this.number;
		}

	}

}
