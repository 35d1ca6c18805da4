package dev.kvserver.spring.config.internal;

import org.apache.commons.logging.Log;

import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigData.Option;
import org.springframework.boot.context.config.ConfigData.Options;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.PropertySource;

import static java.util.Objects.requireNonNull;

/**
 * Reads the configuration of a location. If the server of an optional location is
 * unavailable, the properties are loaded when it is available again. An embedded server
 * without a data directory is always empty at startup, so no warning is logged for it.
 */
final class KvConfigDataLoader implements ConfigDataLoader<KvConfigDataResource> {

	private final Log logger;

	KvConfigDataLoader(DeferredLogFactory logs) {
		this.logger = logs.getLog(KvConfigDataLoader.class);
	}

	@Override
	public ConfigData load(ConfigDataLoaderContext context, KvConfigDataResource resource) {
		if (resource.sources().isEmpty()) {
			this.logger.warn("No configuration is imported from 'kv:', since 'kv.config.enabled' is false");
			return ConfigData.EMPTY;
		}
		ImportedConfig config = requireNonNull(context.getBootstrapContext().get(ImportedConfig.class));
		ConfigData data = new ConfigData(config.add(resource), KvConfigDataLoader::options);
		try {
			read(config, resource.isRequired());
		}
		catch (MissingConfigException ex) {
			if (ex.getCause() != null) {
				this.logger
					.warn("No configuration is imported from 'kv:' until the server responds. " + ex.getMessage());
			}
			if (resource.isRequired()) {
				throw new ConfigDataResourceNotFoundException(resource, ex);
			}
		}
		return data;
	}

	/** Retries a required import, since quorum can be lost while members start. */
	private static void read(ImportedConfig config, boolean required) {
		while (required && config.awaitMajority()) {
			try {
				config.reloadEnvironment();
				return;
			}
			catch (MissingConfigException ex) {
				// The final attempt after the loop reports the failure.
			}
		}
		config.reloadEnvironment();
	}

	private static Options options(PropertySource<?> source) {
		boolean profile = source instanceof KvPropertySource properties && properties.getSource().profile() != null;
		return profile ? Options.of(Option.PROFILE_SPECIFIC) : Options.NONE;
	}

}
