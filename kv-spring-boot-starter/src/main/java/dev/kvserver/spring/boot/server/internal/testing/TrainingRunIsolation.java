package dev.kvserver.spring.boot.server.internal.testing;

import dev.kvserver.spring.boot.internal.support.ServerMode;
import dev.kvserver.spring.boot.internal.support.TrainingRun;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Applies the {@link IsolationDefaults} during ahead-of-time processing, and during a
 * training run that creates a class archive or an AOT cache. These build steps must not
 * leave data in the image that is being built. Runs before {@code
 * spring.config.import=kv:} can open the store.
 */
final class TrainingRunIsolation implements EnvironmentPostProcessor, Ordered {

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		if (TrainingRun.isActive()) {
			IsolationDefaults.addForTrainingRun(environment);
			application.addInitializers(TrainingRunIsolation::initialize);
		}
	}

	/** The mode is only known when the configuration files have been read. */
	private static void initialize(ConfigurableApplicationContext context) {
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
