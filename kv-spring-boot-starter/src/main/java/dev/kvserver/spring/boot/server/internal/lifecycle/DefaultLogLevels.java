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
 * Limits loggers that say nothing new to an operator to their errors. A default property
 * would replace a level in {@code logback.xml}, and would not follow a root level of
 * DEBUG or OFF. So this looks at the levels once the log is configured.
 */
final class DefaultLogLevels implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

	/**
	 * The loggers of the libraries shaded into kv-server-raft, and of the messages that
	 * etcd's start scripts expect. An application's own SOFAJRaft is not affected.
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
		// Only loggers that exist have a configuration.
		LoggerFactory.getLogger(name);
		LoggerConfiguration logger = system.getLoggerConfiguration(name);
		return logger != null && logger.getConfiguredLevel() == null
				&& (logger.getEffectiveLevel() == LogLevel.INFO || logger.getEffectiveLevel() == LogLevel.WARN);
	}

	@Override
	public int getOrder() {
		// After imported levels were applied.
		return LoggingApplicationListener.DEFAULT_ORDER + 2;
	}

}
