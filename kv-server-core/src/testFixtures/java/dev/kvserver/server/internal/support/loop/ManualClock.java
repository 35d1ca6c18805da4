package dev.kvserver.server.internal.support.loop;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.api.Clock;

/**
 * A clock that only advances when a test moves it, and then notifies its listeners.
 * Thread-safe.
 */
public final class ManualClock implements Clock {

	private final AtomicLong nanos;

	private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

	/**
	 * Makes a clock.
	 * @param nanos its first reading
	 */
	public ManualClock(long nanos) {
		this.nanos = new AtomicLong(nanos);
	}

	@Override
	public long nanoTime() {
		return this.nanos.get();
	}

	@Override
	public Runnable onMove(Runnable listener) {
		this.listeners.add(listener);
		return () -> this.listeners.remove(listener);
	}

	/**
	 * Moves the clock.
	 * @param by how far
	 */
	public void advance(Duration by) {
		this.nanos.addAndGet(by.toNanos());
		this.listeners.forEach(Runnable::run);
	}

	/** Returns the number of listeners. */
	public int listeners() {
		return this.listeners.size();
	}

}
