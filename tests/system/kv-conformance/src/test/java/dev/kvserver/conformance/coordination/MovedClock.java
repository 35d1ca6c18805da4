package dev.kvserver.conformance.coordination;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.api.Clock;

/** A clock that only changes by {@link #advance}. Any thread. */
public final class MovedClock implements Clock {

	private final AtomicLong nanos = new AtomicLong();

	@Override
	public long nanoTime() {
		return this.nanos.get();
	}

	public void advance(Duration by) {
		this.nanos.addAndGet(by.toNanos());
	}

}
