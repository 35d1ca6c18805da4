package dev.kvserver.server.internal.support.metrics;

import java.util.function.LongSupplier;

import org.slf4j.Logger;

/**
 * Logs internal failures at a limited rate, since clients may be able to repeat them. In
 * each minute, the first failure is logged with its stack trace, a few more with one line
 * each, and the others are counted. Thread-safe.
 */
public final class FailureLog {

	private final Logger logger;

	private final LogLimit lines;

	private final LogLimit traces;

	/**
	 * Creates the log.
	 * @param logger the logger, used with level ERROR
	 */
	public FailureLog(Logger logger) {
		this(logger, System::nanoTime);
	}

	FailureLog(Logger logger, LongSupplier nanos) {
		this.logger = logger;
		this.lines = new LogLimit(LogLimit.MAX_LINES, nanos);
		this.traces = new LogLimit(1, nanos);
	}

	/**
	 * Logs a failure, unless there were too many.
	 * @param what the operation that has failed, in one line
	 * @param failure the cause
	 */
	public void report(String what, Throwable failure) {
		long suppressed = this.lines.admit();
		if (suppressed < 0) {
			return;
		}
		String line = (suppressed > 0) ? what + "; " + suppressed + " more failures were not reported" : what;
		if (this.traces.admit() >= 0) {
			this.logger.error(line, failure);
		}
		else {
			this.logger.error("{}: {}", line, failure.getClass().getName());
		}
	}

}
