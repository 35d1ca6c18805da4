package dev.kvserver.spring.boot.internal.config;

import java.util.List;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Marks a {@link PropertySource} with values from the store, which is trusted less than
 * the files of the application.
 */
public interface StorePropertySource {

	/** Returns a binder that ignores such sources, also in placeholders. */
	static Binder binderWithoutStore(ConfigurableEnvironment environment) {
		List<PropertySource<?>> trusted = environment.getPropertySources()
			.stream()
			.filter((source) -> !(source instanceof StorePropertySource)
					&& !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
			.toList();
		return new Binder(ConfigurationPropertySources.from(trusted), new PropertySourcesPlaceholdersResolver(trusted));
	}

}
