package dev.kvserver.spring.boot.internal.config;

import java.util.List;

import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;

import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Fails startup if no earlier resolver handles a {@code kv:} import. Otherwise, Spring
 * Boot would look for a file of that name, and silently skip an optional import.
 */
@Order(Ordered.LOWEST_PRECEDENCE)
final class MissingModuleResolver implements ConfigDataLocationResolver<ConfigDataResource> {

	@Override
	public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
		return location.hasPrefix("kv:");
	}

	@Override
	public List<ConfigDataResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
		throw new InvalidPropertiesException(
				"'spring.config.import' contains '" + location + "', which needs a module that is missing.",
				"Add the dependency 'dev.kvserver:kv-spring-config', or remove the import.");
	}

}
