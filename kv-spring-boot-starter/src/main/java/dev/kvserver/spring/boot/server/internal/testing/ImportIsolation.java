package dev.kvserver.spring.boot.server.internal.testing;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.test.context.support.TestPropertySourceUtils;

/**
 * Applies the {@link IsolationDefaults} to {@code spring.config.import=kv:}, which is
 * processed before a test can customize its context. Nothing is imported, but keys that
 * the test sets appear in the environment.
 */
final class ImportIsolation implements EnvironmentPostProcessor, Ordered {

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		// The compiler inlines the constant, so this also runs without spring-test.
		if (environment.getPropertySources()
			.contains(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME)) {
			IsolationDefaults.add(environment, false);
		}
	}

	@Override
	public int getOrder() {
		return ConfigDataEnvironmentPostProcessor.ORDER - 1;
	}

}
