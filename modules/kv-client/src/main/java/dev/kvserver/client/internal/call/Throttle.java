package dev.kvserver.client.internal.call;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Allows an action at most once in an interval of real time. Thread-safe. */
public final class Throttle {

	private final long intervalNanos;

	private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

	public Throttle(Duration interval) {
		this.intervalNanos = interval.toNanos();
	}

	/** Returns whether the action is due, and starts the next interval if so. */
	public boolean tryAcquire() {
		long now = System.nanoTime();
		long next = this.nextNanos.get();
		return now - next >= 0 && this.nextNanos.compareAndSet(next, now + this.intervalNanos);
	}

}
