package com.example.costs;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;

import dev.kvserver.client.internal.call.KvTimer;

/** A timer that stands still, and only runs its tasks when a test moves it. */
final class SteppedTimer implements KvTimer {

	private final NavigableSet<Alarm> alarms = new TreeSet<>(
			Comparator.comparingLong(Alarm::nanos).thenComparingLong(Alarm::number));

	private Instant origin = Instant.now().truncatedTo(ChronoUnit.HOURS);

	private long nanos;

	private long scheduled;

	@Override
	public synchronized long nanoTime() {
		return this.nanos;
	}

	@Override
	public synchronized Instant now() {
		return this.origin.plusNanos(this.nanos);
	}

	@Override
	public synchronized Runnable schedule(Runnable task, Duration delay) {
		Alarm alarm = new Alarm(this.nanos + delay.toNanos(), this.scheduled++, task);
		this.alarms.add(alarm);
		return () -> cancel(alarm);
	}

	private synchronized void cancel(Alarm alarm) {
		this.alarms.remove(alarm);
	}

	synchronized void moveWallClock(Duration time) {
		this.origin = this.origin.plus(time);
	}

	/**
	 * Moves to the next task up to a time, and runs it. If there is none, moves to that
	 * time, and returns {@code false}.
	 */
	boolean runNext(long untilNanos) {
		Alarm next;
		synchronized (this) {
			if (this.alarms.isEmpty() || this.alarms.first().nanos() > untilNanos) {
				this.nanos = untilNanos;
				return false;
			}
			next = this.alarms.removeFirst();
			this.nanos = next.nanos();
		}
		next.task().run();
		return true;
	}

	private record Alarm(long nanos, long number, Runnable task) {
	}

}
