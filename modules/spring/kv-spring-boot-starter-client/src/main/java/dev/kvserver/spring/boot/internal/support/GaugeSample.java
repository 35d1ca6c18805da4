package dev.kvserver.spring.boot.internal.support;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * The latest sample that gauges have read from the store. A background thread refreshes
 * it periodically and after each scrape, so that a scrape never waits. Thread-safe.
 *
 * @param <T> the type of the sample
 */
@SuppressWarnings("FutureReturnValueIgnored") // the task handles its failures
public final class GaugeSample<T> {

	private static final Log logger = LogFactory.getLog(GaugeSample.class);

	private static final long PERIOD_SECONDS = 10;

	private final ScheduledExecutorService reader;

	private final Duration delay;

	private final Supplier<T> source;

	private final AtomicBoolean requested = new AtomicBoolean();

	private volatile @Nullable T last;

	/**
	 * Begins to read.
	 * @param reader the thread that reads until it is shut down
	 * @param delay the time from a scrape to the next read
	 * @param source reads from the store
	 */
	public GaugeSample(ScheduledExecutorService reader, Duration delay, Supplier<T> source) {
		this.reader = reader;
		this.delay = delay;
		this.source = source;
		reader.scheduleWithFixedDelay(this::read, PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
	}

	/**
	 * Returns a value from the latest sample, or NaN if there is no sample yet or the
	 * last read failed.
	 */
	public double get(ToDoubleFunction<T> figure) {
		if (this.requested.compareAndSet(false, true)) {
			this.reader.schedule(this::read, this.delay.toMillis(), TimeUnit.MILLISECONDS);
		}
		T known = this.last;
		return (known != null) ? figure.applyAsDouble(known) : Double.NaN;
	}

	private void read() {
		try {
			this.last = this.source.get();
		}
		catch (RuntimeException ex) {
			this.last = null;
			logger.debug("Failed to read the values of gauges", ex);
		}
		this.requested.set(false);
	}

}
