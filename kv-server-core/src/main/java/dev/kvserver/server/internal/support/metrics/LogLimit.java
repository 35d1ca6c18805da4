package dev.kvserver.server.internal.support.metrics;

import java.util.function.LongSupplier;

/**
 * Limits the number of lines per minute for log messages that clients can cause, since
 * such messages could fill the disk. Thread-safe.
 */
public final class LogLimit {

	/** The usual number of lines in a period. */
	public static final int MAX_LINES = 10;

	/** The length of a period. */
	public static final long PERIOD_NANOS = 60_000_000_000L;

	private final int maxLines;

	private final LongSupplier nanos;

	private long periodNanos;

	private int lines;

	private long suppressed;

	/**
	 * Creates the limit.
	 * @param maxLines the maximum number of lines in a period
	 * @param nanos the clock
	 */
	public LogLimit(int maxLines, LongSupplier nanos) {
		this.maxLines = maxLines;
		this.nanos = nanos;
		this.periodNanos = nanos.getAsLong();
	}

	/**
	 * Requests to log one line.
	 * @return the number of lines that were suppressed since the last logged one, or -1
	 * if this line must not be logged
	 */
	public synchronized long admit() {
		long now = this.nanos.getAsLong();
		if (now - this.periodNanos >= PERIOD_NANOS) {
			this.periodNanos = now;
			this.lines = 0;
		}
		if (this.lines >= this.maxLines) {
			this.suppressed++;
			return -1;
		}
		this.lines++;
		long before = this.suppressed;
		this.suppressed = 0;
		return before;
	}

}
