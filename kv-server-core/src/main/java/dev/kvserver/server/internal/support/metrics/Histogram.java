package dev.kvserver.server.internal.support.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;

/**
 * A histogram. Values are integers in a small unit, such as nanoseconds, and reported in
 * a larger one, such as seconds. Thread-safe; observing needs neither locks nor
 * allocations.
 */
public final class Histogram extends ValueSource {

	private static final double NANOS_PER_SECOND = 1e9;

	private static final double NANOS_PER_MILLI = 1e6;

	private final double[] bounds;

	/** The bucket bounds in the unit of the recorded values. */
	private final long[] rawBounds;

	private final double unit;

	/** One for each bound, and one for larger values. */
	private final LongAdder[] counts;

	private final LongAdder sum = new LongAdder();

	private Histogram(double[] bounds, double unit) {
		this.bounds = bounds;
		this.unit = unit;
		this.rawBounds = Arrays.stream(bounds).mapToLong((bound) -> Math.round(bound * unit)).toArray();
		this.counts = new LongAdder[bounds.length + 1];
		Arrays.setAll(this.counts, (i) -> new LongAdder());
	}

	/** For nanoseconds, reported in seconds; each bound is twice the one before. */
	static Histogram ofSeconds(double first, int count) {
		return new Histogram(exponentialBounds(first, count), NANOS_PER_SECOND);
	}

	/** For nanoseconds, reported in seconds. */
	static Histogram ofSeconds(double[] bounds) {
		return new Histogram(bounds.clone(), NANOS_PER_SECOND);
	}

	/** For nanoseconds, reported in milliseconds; each bound is twice the one before. */
	static Histogram ofMillis(double first, int count) {
		return new Histogram(exponentialBounds(first, count), NANOS_PER_MILLI);
	}

	/** For numbers without a unit; each bound is twice the one before. */
	static Histogram ofNumbers(double first, int count) {
		return new Histogram(exponentialBounds(first, count), 1);
	}

	private static double[] exponentialBounds(double first, int count) {
		return DoubleStream.iterate(first, (bound) -> 2 * bound).limit(count).toArray();
	}

	/**
	 * Starts to measure a duration. It is only for metrics: replicated state must not
	 * depend on it.
	 * @return the argument for {@link #end}
	 */
	public static long begin() {
		return System.nanoTime();
	}

	/** Observes the duration since a call of {@link #begin()}. */
	public void end(long begin) {
		observe(System.nanoTime() - begin);
	}

	/**
	 * Observes a value.
	 * @param raw the value in the small unit; below 0 counts as 0
	 */
	public void observe(long raw) {
		observe(raw, 1);
	}

	/**
	 * Observes the same value several times.
	 * @param raw the value in the small unit; below 0 counts as 0
	 * @param times how often, possibly 0
	 */
	public void observe(long raw, long times) {
		if (times > 0) {
			long value = Math.max(0, raw);
			this.counts[bucket(value)].add(times);
			this.sum.add(value * times);
			publish(value, times);
		}
	}

	/** Searches linearly, since most values are small. */
	private int bucket(long value) {
		int bucket = 0;
		while (bucket < this.rawBounds.length && value > this.rawBounds[bucket]) {
			bucket++;
		}
		return bucket;
	}

	int buckets() {
		return this.bounds.length;
	}

	/** The inclusive upper bound of a bucket. */
	double bound(int bucket) {
		return this.bounds[bucket];
	}

	/**
	 * The number of values in one bucket. The last bucket counts the values above all
	 * bounds.
	 */
	long countIn(int bucket) {
		return this.counts[bucket].sum();
	}

	/**
	 * The number of observed values.
	 * @return the count since startup
	 */
	public long count() {
		return Arrays.stream(this.counts).mapToLong(LongAdder::sum).sum();
	}

	/** The sum of all values, in the large unit. */
	double sum() {
		return (double) this.sum.sum() / this.unit;
	}

}
