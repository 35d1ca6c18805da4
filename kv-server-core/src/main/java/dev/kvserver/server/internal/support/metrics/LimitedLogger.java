package dev.kvserver.server.internal.support.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A logger for messages that anyone who can connect to a port can trigger. Each message
 * is logged at most {@link LogLimit#MAX_LINES} times a minute, whatever its arguments, as
 * one line of limited length. Levels below INFO and the fluent API have no limits.
 * Thread-safe.
 */
public final class LimitedLogger extends LegacyAbstractLogger {

	private static final long serialVersionUID = 1L;

	/** The number of distinct messages with their own rate limit. The rest share one. */
	private static final int MAX_MESSAGES = 256;

	private static final int MAX_CHARS = 1_000;

	private final transient Logger target;

	private final transient LongSupplier nanos;

	/** The level at which warnings are logged. */
	private final Level warnings;

	private final transient Map<String, LogLimit> limits = new ConcurrentHashMap<>();

	/** Wraps a logger, using a clock such as {@link System#nanoTime()}. */
	public LimitedLogger(Logger target, LongSupplier nanos) {
		this(target, nanos, Level.WARN);
	}

	private LimitedLogger(Logger target, LongSupplier nanos, Level warnings) {
		this.warnings = warnings;
		this.name = target.getName();
		this.target = target;
		this.nanos = nanos;
	}

	/** Creates a logger with the name of a class, and with limits of its own. */
	public static Logger getLogger(Class<?> type) {
		return getLogger(type.getName());
	}

	/** Creates a logger with limits of its own. */
	public static Logger getLogger(String name) {
		return new LimitedLogger(LoggerFactory.getLogger(name), System::nanoTime);
	}

	/**
	 * Creates a logger with limits of its own that logs warnings at the level INFO. Their
	 * stack traces are only logged if DEBUG is enabled.
	 */
	public static Logger withoutWarnings(String name) {
		return new LimitedLogger(LoggerFactory.getLogger(name), System::nanoTime, Level.INFO);
	}

	/**
	 * Returns an ordinary logger, even in the {@code kv-server-raft} jar, where
	 * {@link LoggerFactory} is replaced. Use it for advice to the operator, which must
	 * not be truncated.
	 */
	public static Logger withoutLimits(Class<?> type) {
		return LoggerFactory.getLogger(type);
	}

	@Override
	protected void handleNormalizedLoggingCall(Level level, @Nullable Marker marker, @Nullable String message,
			Object @Nullable [] arguments, @Nullable Throwable cause) {
		String pattern = String.valueOf(message);
		boolean limited = level != Level.DEBUG && level != Level.TRACE;
		long suppressed = limited ? limit(pattern).admit() : 0;
		if (suppressed < 0) {
			return;
		}
		String text = MessageFormatter.basicArrayFormat(pattern, arguments);
		Level logged = (level == Level.WARN) ? this.warnings : level;
		this.target.atLevel(logged)
			.setCause((logged == level || isDebugEnabled()) ? cause : null)
			.log((limited ? line(text) : text)
					+ ((suppressed > 0) ? "; " + suppressed + " more were not reported" : ""));
	}

	private LogLimit limit(String pattern) {
		boolean own = pattern.length() <= MAX_CHARS
				&& (this.limits.size() < MAX_MESSAGES || this.limits.containsKey(pattern));
		return this.limits.computeIfAbsent(own ? pattern : "", (any) -> new LogLimit(LogLimit.MAX_LINES, this.nanos));
	}

	private static String line(String text) {
		String shortened = (text.length() > MAX_CHARS) ? text.substring(0, MAX_CHARS) + "..." : text;
		return shortened.replaceAll("\\p{Cntrl}+", " ");
	}

	@Override
	public LoggingEventBuilder makeLoggingEventBuilder(Level level) {
		return this.target.makeLoggingEventBuilder(level);
	}

	@Override
	protected @Nullable String getFullyQualifiedCallerName() {
		return null;
	}

	@Override
	public boolean isTraceEnabled() {
		return this.target.isTraceEnabled();
	}

	@Override
	public boolean isDebugEnabled() {
		return this.target.isDebugEnabled();
	}

	@Override
	public boolean isInfoEnabled() {
		return this.target.isInfoEnabled();
	}

	@Override
	public boolean isWarnEnabled() {
		return this.target.isEnabledForLevel(this.warnings);
	}

	@Override
	public boolean isErrorEnabled() {
		return this.target.isErrorEnabled();
	}

}
