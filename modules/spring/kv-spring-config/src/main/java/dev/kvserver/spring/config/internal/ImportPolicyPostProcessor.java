package dev.kvserver.spring.config.internal;

import dev.kvserver.spring.boot.internal.config.StorePropertySource;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.config.KvConfigProperties;
import org.apache.commons.logging.Log;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Sets the final {@link ImportPolicy} once all files are read. Spring Boot imports from
 * the store before it reads profile-specific files, which may allow other properties.
 */
@Order(ConfigDataEnvironmentPostProcessor.ORDER + 1)
final class ImportPolicyPostProcessor implements EnvironmentPostProcessor {

	private final ConfigurableBootstrapContext bootstrap;

	private final Log logger;

	ImportPolicyPostProcessor(ConfigurableBootstrapContext bootstrap, DeferredLogFactory logs) {
		this.bootstrap = bootstrap;
		this.logger = logs.getLog(ImportPolicy.class);
	}

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		ImportedConfig config = this.bootstrap.getOrElse(ImportedConfig.class, null);
		if (config == null) {
			return;
		}
		// Exclude the store, so that it cannot influence the policy through a placeholder
		// in a file.
		Binder binder = StorePropertySource.binderWithoutStore(environment);
		config.setFinalPolicy(
				new ImportPolicy(KvBindHandler.bindOrCreate(binder, "kv.config", KvConfigProperties.class)),
				this.logger);
	}

}
