package dev.kvserver.server.internal.support.metrics;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs slow requests. It logs at most once per second, since thousands of
 * requests are slow if the disk stalls. Thread-safe.
 */
public final class SlowRequests {

	private static final Logger logger = LoggerFactory.getLogger(SlowRequests.class);

	private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** The duration above which a request is slow for etcd. */
	private static final long LIMIT_NANOS_DEFAULT = TimeUnit.MILLISECONDS.toNanos(100);

	private final String title;

	private final Counter counter = new Counter();

	private final AtomicLong unreported = new AtomicLong();

	/** When a slow request was last logged. */
	private final AtomicLong reported = new AtomicLong(System.nanoTime() - REPORT_NANOS);

	private volatile long limitNanos = LIMIT_NANOS_DEFAULT;

	/**
	 * Creates it without requests.
	 * @param title the beginning of the log message, before the description of the
	 * request
	 */
	public SlowRequests(String title) {
		this.title = title;
	}

	/**
	 * Sets the duration above which a request is slow.
	 * @param limit the duration, above 0; 100 ms by default
	 */
	public void limit(Duration limit) {
		this.limitNanos = limit.toNanos();
	}

	/**
	 * Records the duration of a request.
	 * @param what the description of the request; only converted to a string if it is
	 * logged
	 * @param nanos the duration
	 */
	public void note(Object what, long nanos) {
		if (nanos > this.limitNanos) {
			this.counter.increment();
			this.unreported.incrementAndGet();
			report(what, nanos);
		}
	}

	private void report(Object what, long nanos) {
		long now = System.nanoTime();
		long before = this.reported.get();
		if (now - before >= REPORT_NANOS && this.reported.compareAndSet(before, now)) {
			long others = this.unreported.getAndSet(0) - 1;
			logger.warn("{} {} took {} ms where {} ms are expected{}", this.title, what,
					TimeUnit.NANOSECONDS.toMillis(nanos), TimeUnit.NANOSECONDS.toMillis(this.limitNanos),
					(others > 0) ? "; so did " + others + " others" : "");
		}
	}

	/** The number of slow requests. */
	long count() {
		return this.counter.value();
	}

}
