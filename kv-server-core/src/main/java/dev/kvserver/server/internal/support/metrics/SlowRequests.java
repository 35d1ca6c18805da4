package dev.kvserver.server.internal.support.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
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

	/** The duration above which etcd considers a request slow. */
	private static final long LIMIT_NANOS_DEFAULT = TimeUnit.MILLISECONDS.toNanos(100);

	private static final int MAX_KEPT = 50;

	private final String title;

	private final Counter counter = new Counter();

	private final AtomicLong unreported = new AtomicLong();

	/** When a slow request was last logged. */
	private final AtomicLong reported = new AtomicLong(System.nanoTime() - REPORT_NANOS);

	/** The newest first. Guarded by itself. */
	private final Deque<Logged> latest = new ArrayDeque<>();

	private volatile long limitNanos = LIMIT_NANOS_DEFAULT;

	/**
	 * Creates an instance without requests.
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

	/**
	 * Records the duration of a request that is counted if it is slow, but not logged.
	 * @param nanos the duration
	 */
	void noteSilently(long nanos) {
		if (nanos > this.limitNanos) {
			this.counter.increment();
		}
	}

	private void report(Object what, long nanos) {
		long now = System.nanoTime();
		long before = this.reported.get();
		if (now - before >= REPORT_NANOS && this.reported.compareAndSet(before, now)) {
			long others = this.unreported.getAndSet(0) - 1;
			String description = what.toString();
			keep(new Logged(Instant.now(), nanos, description, Math.max(0, others)));
			logger.warn("{} {} took {} ms where {} ms are expected{}", this.title, description,
					TimeUnit.NANOSECONDS.toMillis(nanos), TimeUnit.NANOSECONDS.toMillis(this.limitNanos),
					(others > 0) ? "; so did " + others + " others" : "");
		}
	}

	private void keep(Logged request) {
		synchronized (this.latest) {
			if (this.latest.size() == MAX_KEPT) {
				this.latest.removeLast();
			}
			this.latest.addFirst(request);
		}
	}

	/**
	 * The requests that were logged last.
	 * @return at most 50, the newest first
	 */
	public List<Logged> latest() {
		synchronized (this.latest) {
			return List.copyOf(this.latest);
		}
	}

	/** The number of slow requests. */
	long count() {
		return this.counter.value();
	}

	/**
	 * A slow request that was logged.
	 *
	 * @param time when it completed
	 * @param nanos its duration
	 * @param description its description, without the title
	 * @param others the number of slow requests that were not logged since the last
	 * logged request
	 */
	public record Logged(Instant time, long nanos, String description, long others) {
	}

}
