package dev.kvserver.spring.config.internal;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;

/**
 * Applies imported log levels right after Spring Boot has configured logging. If Spring
 * Boot applied them itself, the original levels, such as those from {@code logback.xml},
 * could not be restored later.
 */
@Order(LoggingApplicationListener.DEFAULT_ORDER + 1)
final class LogLevelsListener implements ApplicationListener<SpringApplicationEvent> {

	private @Nullable ImportedLogLevels levels;

	@Override
	public void onApplicationEvent(SpringApplicationEvent event) {
		if (event instanceof ApplicationEnvironmentPreparedEvent prepared && listLogLevels(prepared, true)) {
			this.levels = new ImportedLogLevels(prepared.getEnvironment(),
					LoggingSystem.get(event.getSpringApplication().getClassLoader()));
			this.levels.update();
		}
		else if (event instanceof ApplicationPreparedEvent prepared && this.levels != null) {
			ConfigurableListableBeanFactory beans = prepared.getApplicationContext().getBeanFactory();
			if (beans.containsBean(LoggingApplicationListener.LOGGER_GROUPS_BEAN_NAME)) {
				this.levels
					.useGroups(beans.getBean(LoggingApplicationListener.LOGGER_GROUPS_BEAN_NAME, LoggerGroups.class));
			}
			beans.registerSingleton("kvImportedLogLevels", this.levels);
		}
	}

	/** Shows or hides the imported log levels. Returns whether there is an import. */
	private static boolean listLogLevels(ApplicationEnvironmentPreparedEvent event, boolean listed) {
		boolean found = false;
		for (PropertySource<?> source : event.getEnvironment().getPropertySources()) {
			if (source instanceof KvPropertySource imported) {
				imported.listLogLevels(listed);
				found = true;
			}
		}
		return found;
	}

	/** Hides the imported levels while Spring Boot configures logging. */
	@Order(LoggingApplicationListener.DEFAULT_ORDER - 1)
	static final class BeforeLogging implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {

		@Override
		public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
			listLogLevels(event, false);
		}

	}

}
