package dev.kvserver.etcd.internal.log;

import java.time.Instant;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * One line of the log.
 *
 * @param level the level
 * @param time the time
 * @param caller the source of the line
 * @param message the message
 * @param fields the fields in order
 * @param stackTrace the stack trace of a failure, {@code null} for none
 */
record LogEvent(LogLevel level, Instant time, String caller, String message, Map<String, Object> fields,
		@Nullable String stackTrace) {

}
