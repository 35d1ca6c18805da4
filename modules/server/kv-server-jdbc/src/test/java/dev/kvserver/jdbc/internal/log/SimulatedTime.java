package dev.kvserver.jdbc.internal.log;

import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;

/**
 * A clock that jumps from one event to the next. Code that blocks runs in a
 * {@link Coroutine}. Only one thread runs at any time, so a seed repeats a run.
 */
final class SimulatedTime implements Clock {

	private final PriorityQueue<Event> events = new PriorityQueue<>(
			Comparator.comparingLong(Event::millis).thenComparingLong(Event::number));

	private long millis;

	private long scheduled;

	long millis() {
		return this.millis;
	}

	@Override
	public long nanoTime() {
		return TimeUnit.MILLISECONDS.toNanos(this.millis);
	}

	@Override
	public Instant now() {
		return Instant.ofEpochMilli(this.millis);
	}

	void after(long delayMillis, Runnable action) {
		this.events.add(new Event(this.millis + delayMillis, ++this.scheduled, action));
	}

	/** Repeats an action for as long as it returns {@code true}. */
	void every(long periodMillis, BooleanSupplier action) {
		after(periodMillis, () -> {
			if (action.getAsBoolean()) {
				every(periodMillis, action);
			}
		});
	}

	/** Runs the events of the given time. */
	void pass(long durationMillis) {
		long end = this.millis + durationMillis;
		while (!this.events.isEmpty() && this.events.element().millis() <= end) {
			Event next = this.events.remove();
			this.millis = next.millis();
			next.action().run();
		}
		this.millis = end;
	}

	private record Event(long millis, long number, Runnable action) {
	}

	/** A thread that only runs while the event that has resumed it waits. */
	final class Coroutine {

		private final Semaphore resumed = new Semaphore(0);

		private final Semaphore suspended = new Semaphore(0);

		/** Counts the resumptions, so that only the first event ends a sleep. */
		private long turn;

		private boolean ended;

		private @Nullable Throwable failure;

		void start(Runnable body) {
			new Thread(() -> run(body), "simulated-instance").start();
			wakeAfter(0);
		}

		private void run(Runnable body) {
			try {
				awaitTurn();
				body.run();
			}
			catch (Throwable ex) {
				this.failure = this.ended ? null : ex;
			}
			this.ended = true;
			this.suspended.release();
		}

		/** Called by the body. */
		void suspend(long durationMillis) {
			wakeAfter(durationMillis);
			this.suspended.release();
			awaitTurn();
		}

		private void awaitTurn() {
			this.resumed.acquireUninterruptibly();
			if (this.ended) {
				throw new CancellationException();
			}
		}

		void wakeAfter(long delayMillis) {
			long sleeping = this.turn;
			after(delayMillis, () -> {
				if (this.turn == sleeping && !this.ended) {
					resume();
				}
			});
		}

		void kill() {
			if (!this.ended) {
				this.ended = true;
				resume();
			}
		}

		private void resume() {
			this.turn++;
			this.resumed.release();
			this.suspended.acquireUninterruptibly();
			if (this.failure != null) {
				throw new AssertionError(this.failure);
			}
		}

	}

}
