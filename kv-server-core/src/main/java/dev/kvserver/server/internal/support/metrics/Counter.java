package dev.kvserver.server.internal.support.metrics;

import java.util.concurrent.atomic.LongAdder;

/** Counts events or sizes. Thread-safe; never blocks. */
public final class Counter extends ValueSource {

	private final LongAdder value = new LongAdder();

	/** Counts one. */
	public void increment() {
		this.value.increment();
	}

	/**
	 * Adds a number.
	 * @param count the number; below 0 only if the counter is a gauge
	 */
	public void add(long count) {
		this.value.add(count);
		publish(count, 1);
	}

	/**
	 * The count so far.
	 * @return the count since startup
	 */
	public long value() {
		return this.value.sum();
	}

}
