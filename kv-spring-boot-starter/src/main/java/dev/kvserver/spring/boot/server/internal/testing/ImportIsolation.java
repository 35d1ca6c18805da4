package dev.kvserver.spring.boot.server.internal.testing;

import dev.kvserver.spring.boot.internal.settings.ServerMode;
import dev.kvserver.spring.boot.internal.support.TrainingRun;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.test.context.support.TestPropertySourceUtils;

/**
 * Applies the {@link IsolationDefaults} before {@code spring.config.import=kv:} can open
 * the store.
 * <p>
 * A test only customizes its context after the import. Nothing is imported, but keys that
 * the test sets appear in the environment.
 * <p>
 * Ahead-of-time processing, and a training run that creates a class archive or an AOT
 * cache, must not leave data in the image that is being built.
 */
final class ImportIsolation implements EnvironmentPostProcessor, Ordered {

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		// The compiler inlines the constant, so this also runs without spring-test.
		if (environment.getPropertySources()
			.contains(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME)) {
			IsolationDefaults.add(environment, false);
		}
		if (TrainingRun.isActive()) {
			IsolationDefaults.addForTrainingRun(environment);
			application.addInitializers(ImportIsolation::prepareTrainingRun);
		}
	}

	/** The mode is only known when the configuration files have been read. */
	private static void prepareTrainingRun(ConfigurableApplicationContext context) {
		if (ServerMode.of(context.getEnvironment()).hasServer()) {
			IsolationDefaults.isolateStoreBeans(context);
		}
		else {
			// Without a server, remove the defaults: they clear the cluster secret, from
			// which the client may derive its own secret.
			IsolationDefaults.remove(context.getEnvironment().getPropertySources());
		}
	}

	@Override
	public int getOrder() {
		return ConfigDataEnvironmentPostProcessor.ORDER - 1;
	}

}
