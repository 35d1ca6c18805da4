package dev.kvserver.spring.config.internal;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Explains a startup failure in an application with imported configuration. Closes the
 * server and the client of the import if there is no context that closes them.
 */
final class ImportFailureListener implements SpringApplicationRunListener {

	private @Nullable ConfigurableBootstrapContext bootstrap;

	@Override
	public void starting(ConfigurableBootstrapContext context) {
		this.bootstrap = context;
	}

	@Override
	public void failed(@Nullable ConfigurableApplicationContext context, Throwable exception) {
		boolean closes = context != null && context.isActive();
		ImportedConfig config = (this.bootstrap != null) ? this.bootstrap.getOrElse(ImportedConfig.class, null) : null;
		if (config == null) {
			return;
		}
		StartupFailureExplainer.explain(exception, config.properties());
		if (!closes) {
			config.close();
		}
	}

}
