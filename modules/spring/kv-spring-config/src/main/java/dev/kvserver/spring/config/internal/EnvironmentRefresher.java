package dev.kvserver.spring.config.internal;

import java.util.Set;
import java.util.TreeSet;

import dev.kvserver.spring.config.KvConfigChangedEvent;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationEventPublisher;

/** Updates the environment and the log levels, and publishes an event. */
public final class EnvironmentRefresher implements KvConfigRefresher {

	private static final Log logger = LogFactory.getLog(EnvironmentRefresher.class);

	private final ImportedConfig config;

	private final ApplicationEventPublisher publisher;

	private final ObjectProvider<ImportedLogLevels> levels;

	public EnvironmentRefresher(ImportedConfig config, ApplicationEventPublisher publisher,
			ObjectProvider<ImportedLogLevels> levels) {
		this.config = config;
		this.publisher = publisher;
		this.levels = levels;
	}

	@Override
	public void refresh() {
		Set<String> names = this.config.reload();
		if (!names.isEmpty()) {
			logger.info("Imported configuration has changed: " + String.join(", ", new TreeSet<>(names)));
			this.levels.ifAvailable(ImportedLogLevels::update);
			this.publisher.publishEvent(new KvConfigChangedEvent(this.config, names));
		}
	}

}
