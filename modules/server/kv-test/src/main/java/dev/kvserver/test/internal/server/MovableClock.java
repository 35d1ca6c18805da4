package dev.kvserver.test.internal.server;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Checks;

/** A clock that a test can move ahead. Thread-safe. */
final class MovableClock implements Clock {

	private final boolean running;

	private final long startNanos = System.nanoTime();

	private final Instant start = Instant.now();

	private final AtomicLong advancedNanos = new AtomicLong();

	private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

	/** A running clock also moves with the real time. */
	MovableClock(boolean running) {
		this.running = running;
	}

	@Override
	public long nanoTime() {
		return (this.running ? System.nanoTime() - this.startNanos : 0) + this.advancedNanos.get();
	}

	@Override
	public Instant now() {
		return this.start.plusNanos(nanoTime());
	}

	@Override
	public Runnable onMove(Runnable listener) {
		this.listeners.add(listener);
		return () -> this.listeners.remove(listener);
	}

	void advance(Duration time) {
		Checks.require(!time.isNegative(), "time", time, "0 or more");
		this.advancedNanos.addAndGet(time.toNanos());
		this.listeners.forEach(Runnable::run);
	}

}
