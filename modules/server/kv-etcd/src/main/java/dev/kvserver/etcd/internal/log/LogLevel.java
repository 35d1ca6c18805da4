package dev.kvserver.etcd.internal.log;

import java.util.Locale;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The levels of etcd's log in ascending order. */
public enum LogLevel {

	/** Details for debugging. */
	DEBUG,
	/** Normal events. */
	INFO,
	/** Events that may need attention. */
	WARN,
	/** Failures. */
	ERROR,
	/** As {@link #FATAL}. */
	DPANIC,
	/** As {@link #FATAL}. */
	PANIC,
	/** The reason why the process ends. */
	FATAL;

	/**
	 * The level of a name.
	 * @param name the name as {@code --log-level} has it, in lower or upper case
	 * @return the level, or {@code null} if there is none
	 */
	public static @Nullable LogLevel of(String name) {
		for (LogLevel level : values()) {
			if (name.equals(level.text()) || name.equals(level.name())) {
				return level;
			}
		}
		return null;
	}

	/** Converts a level of SLF4J. {@code TRACE} is never logged. */
	static LogLevel of(Level level) {
		return (level == Level.TRACE) ? DEBUG : valueOf(level.name());
	}

	String text() {
		return name().toLowerCase(Locale.ROOT);
	}

}
