package dev.kvserver.spring.boot.server.internal.lifecycle;

import java.util.List;

import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Sets the level of noisy loggers to ERROR, since their less severe messages tell an
 * operator nothing new. This listener inspects the levels after logging has been
 * configured. Setting a default property instead would override a level in {@code
 * logback.xml}, and would ignore a root level of DEBUG or OFF.
 */
final class DefaultLogLevels implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

	/**
	 * The loggers for the libraries that are shaded into kv-server-raft, and the logger
	 * for the messages that etcd's start scripts expect. If the application uses
	 * SOFAJRaft itself, its copy is not affected.
	 */
	private static final List<String> LOGGERS = List.of("dev.kvserver.shaded",
			"dev.kvserver.raft.internal.peer.EtcdMessages");

	@Override
	public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
		LoggingSystem system = LoggingSystem.get(event.getSpringApplication().getClassLoader());
		try {
			LOGGERS.stream()
				.filter((name) -> inheritsUsualLevel(system, name))
				.forEach((name) -> system.setLogLevel(name, LogLevel.ERROR));
		}
		catch (UnsupportedOperationException ex) {
			// The application has a logging system whose levels Spring Boot cannot read.
		}
	}

	private static boolean inheritsUsualLevel(LoggingSystem system, String name) {
		// Create the logger first, since only an existing logger has a configuration.
		LoggerFactory.getLogger(name);
		LoggerConfiguration logger = system.getLoggerConfiguration(name);
		return logger != null && logger.getConfiguredLevel() == null
				&& (logger.getEffectiveLevel() == LogLevel.INFO || logger.getEffectiveLevel() == LogLevel.WARN);
	}

	@Override
	public int getOrder() {
		// Run after imported log levels have been applied.
		return LoggingApplicationListener.DEFAULT_ORDER + 2;
	}

}
