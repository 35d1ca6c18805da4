package dev.kvserver.spring.config.internal;

import java.util.HashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;

/**
 * Makes the loggers follow {@code logging.level} in an application that imports
 * configuration. A logger whose property is deleted gets back the level that it had
 * before, usually none. Thread-safe.
 */
public final class ImportedLogLevels {

	static final String PREFIX = "logging.level";

	private final Environment environment;

	private final LoggingSystem system;

	/** The levels that the properties have replaced, {@code null} for inherited ones. */
	private final Map<String, @Nullable LogLevel> replaced = new HashMap<>();

	private Map<String, LogLevel> applied = Map.of();

	private LoggerGroups groups = new LoggerGroups();

	ImportedLogLevels(Environment environment, LoggingSystem system) {
		this.environment = environment;
		this.system = system;
	}

	synchronized void useGroups(LoggerGroups known) {
		this.groups = known;
		this.applied.forEach(this::set);
		update();
	}

	/**
	 * Applies the levels that have changed in the environment. Other levels are kept,
	 * such as those that were set with the Actuator. An invalid level throws an exception
	 * before anything is applied.
	 */
	public synchronized void update() {
		Map<String, LogLevel> next = read();
		for (String name : this.applied.keySet()) {
			if (!next.containsKey(name)) {
				set(name, this.replaced.remove(name));
			}
		}
		next.forEach((name, level) -> {
			if (!this.replaced.containsKey(name)) {
				this.replaced.put(name, configuredLevel(name));
			}
			if (level != this.applied.get(name)) {
				set(name, level);
			}
		});
		this.applied = next;
	}

	/** Reads the levels. A logger's own level takes precedence over its group's level. */
	private Map<String, LogLevel> read() {
		Map<String, LogLevel> levels = new HashMap<>();
		Binder.get(this.environment)
			.bind(PREFIX, Bindable.mapOf(String.class, LogLevel.class))
			.orElseGet(Map::of)
			.forEach((name, level) -> {
				if (name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)) {
					levels.putIfAbsent(LoggingSystem.ROOT_LOGGER_NAME, level);
				}
				else {
					levels.put(name, level);
				}
				LoggerGroup group = this.groups.get(name);
				if (group != null) {
					group.getMembers().forEach((member) -> levels.putIfAbsent(member, level));
				}
			});
		return levels;
	}

	private @Nullable LogLevel configuredLevel(String name) {
		try {
			LoggerConfiguration logger = this.system.getLoggerConfiguration(name);
			return (logger != null) ? logger.getConfiguredLevel() : null;
		}
		catch (UnsupportedOperationException | IllegalStateException ex) {
			// The logging system does not report levels, or this is a custom level.
			return null;
		}
	}

	private void set(String name, @Nullable LogLevel level) {
		if (name.equals(LoggingSystem.ROOT_LOGGER_NAME)) {
			this.system.setLogLevel(null, (level != null) ? level : LogLevel.INFO);
			return;
		}
		LoggerGroup group = this.groups.get(name);
		if (group != null) {
			// The actuator shows this level. The members are set separately.
			group.configureLogLevel(level, (member, ignored) -> {
			});
		}
		this.system.setLogLevel(name, level);
	}

}
