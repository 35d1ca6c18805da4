package dev.kvserver.client.internal.call;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Allows an action at most once in an interval of real time. Thread-safe. */
public final class Throttle {

	private static final int MAX_SUBJECTS = 16;

	private final long intervalNanos;

	private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

	/** The subjects that were allowed in the current interval. Guarded by this. */
	private final Set<Object> subjects = new HashSet<>();

	public Throttle(Duration interval) {
		this.intervalNanos = interval.toNanos();
	}

	/** Returns whether the action is due, and starts the next interval if so. */
	public boolean tryAcquire() {
		long now = System.nanoTime();
		long next = this.nextNanos.get();
		return now - next >= 0 && this.nextNanos.compareAndSet(next, now + this.intervalNanos);
	}

	/**
	 * Returns whether the action is due for a subject, so that one subject does not hide
	 * another. At most 16 subjects are allowed per interval.
	 */
	public synchronized boolean tryAcquire(Object subject) {
		if (tryAcquire()) {
			this.subjects.clear();
		}
		return this.subjects.size() < MAX_SUBJECTS && this.subjects.add(subject);
	}

}
