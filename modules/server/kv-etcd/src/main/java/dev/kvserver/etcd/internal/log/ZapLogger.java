package dev.kvserver.etcd.internal.log;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LoggingEventAware;

/** A logger that writes lines like zap's. */
final class ZapLogger extends LegacyAbstractLogger implements LoggingEventAware {

	private static final long serialVersionUID = 1L;

	private final String caller;

	ZapLogger(String name) {
		this.name = name;
		this.caller = caller(name);
	}

	/**
	 * Returns the last package and the class, like the last directory and the file in
	 * zap's output.
	 */
	private static String caller(String name) {
		int last = name.lastIndexOf('.');
		int before = name.lastIndexOf('.', last - 1);
		return (last < 0) ? name : name.substring(before + 1, last) + "/" + name.substring(last + 1);
	}

	@Override
	public boolean isTraceEnabled() {
		return false;
	}

	@Override
	public boolean isDebugEnabled() {
		return ProcessLog.isEnabled(LogLevel.DEBUG);
	}

	@Override
	public boolean isInfoEnabled() {
		return ProcessLog.isEnabled(LogLevel.INFO);
	}

	@Override
	public boolean isWarnEnabled() {
		return ProcessLog.isEnabled(LogLevel.WARN);
	}

	@Override
	public boolean isErrorEnabled() {
		return ProcessLog.isEnabled(LogLevel.ERROR);
	}

	@Override
	protected @Nullable String getFullyQualifiedCallerName() {
		return null;
	}

	@Override
	protected void handleNormalizedLoggingCall(Level level, @Nullable Marker marker, String message,
			Object @Nullable [] arguments, @Nullable Throwable failure) {
		write(LogLevel.of(level), MessageFormatter.basicArrayFormat(message, arguments), new LinkedHashMap<>(),
				failure);
	}

	@Override
	public void log(LoggingEvent event) {
		Map<String, Object> fields = new LinkedHashMap<>();
		List<KeyValuePair> pairs = event.getKeyValuePairs();
		if (pairs != null) {
			pairs.forEach((pair) -> fields.put(pair.key, pair.value));
		}
		List<Marker> markers = event.getMarkers();
		boolean fatal = markers != null && markers.contains(ProcessLog.FATAL);
		write(fatal ? LogLevel.FATAL : LogLevel.of(event.getLevel()),
				MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()), fields,
				event.getThrowable());
	}

	private void write(LogLevel level, String message, Map<String, Object> fields, @Nullable Throwable failure) {
		String stackTrace = null;
		if (failure != null) {
			fields.put("error", failure.toString());
			stackTrace = (level.compareTo(LogLevel.ERROR) >= 0)
					? Throwables.getStackTraceAsString(failure).stripTrailing() : null;
		}
		ProcessLog.write(new LogEvent(level, Instant.now(), this.caller, message, fields, stackTrace));
	}

}
