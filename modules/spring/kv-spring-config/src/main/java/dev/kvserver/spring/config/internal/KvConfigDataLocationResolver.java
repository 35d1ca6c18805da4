package dev.kvserver.spring.config.internal;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.config.KvConfigProperties;

import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.annotation.Order;
import org.springframework.util.StringUtils;

/**
 * Resolves {@code kv:} to the configuration of this application, and {@code kv:any/path}
 * to the configuration at that path, both with their profiles.
 */
@Order(0) // before the resolver of the starter that reports this module as missing
final class KvConfigDataLocationResolver implements ConfigDataLocationResolver<KvConfigDataResource> {

	private static final String PREFIX = "kv:";

	/** Name of the configuration that all applications share. */
	private static final String SHARED = "application";

	@Override
	public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
		return location.hasPrefix(PREFIX);
	}

	/**
	 * Returns nothing, since files that are not loaded yet may still configure the
	 * server. The location is resolved later, by {@link #resolveProfileSpecific}.
	 */
	@Override
	public List<KvConfigDataResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
		return List.of();
	}

	@Override
	public List<KvConfigDataResource> resolveProfileSpecific(ConfigDataLocationResolverContext context,
			ConfigDataLocation location, Profiles profiles) {
		Binder binder = context.getBinder();
		BindHandler decryption = Decryption.of(context.getBootstrapContext());
		KvConfigProperties properties = KvBindHandler.bindForImport(binder, decryption, "kv.config",
				KvConfigProperties.class, Treatment.NEEDED_FOR_IMPORT);
		DocumentActivation activation = DocumentActivation.of(profiles.getAccepted(), binder);
		if (!properties.isEnabled()) {
			return List.of(new KvConfigDataResource(List.of(), activation, true));
		}
		register(context.getBootstrapContext(), binder, decryption, properties);
		List<ConfigSource> sources = new ArrayList<>();
		Set<String> names = names(location.getNonPrefixedValue(PREFIX), properties, binder);
		names.forEach((name) -> sources.add(new ConfigSource(name, null, properties.getFormat())));
		// Add profile-specific sources last. Spring Boot moves them there anyway if the
		// import is declared in a file.
		for (String name : names) {
			for (String profile : profiles.getAccepted()) {
				sources.add(new ConfigSource(name, profile, properties.getFormat()));
			}
		}
		boolean optional = location.isOptional() || !properties.isFailFast();
		return List.of(new KvConfigDataResource(sources, activation, optional));
	}

	private static Set<String> names(String path, KvConfigProperties properties, Binder binder) {
		if (!path.isEmpty()) {
			return Set.of(StringUtils.trimTrailingCharacter(path, '/'));
		}
		Set<String> names = new LinkedHashSet<>(Set.of(properties.getPrefix() + SHARED));
		binder.bind("spring.application.name", String.class)
			.ifBound((name) -> names.add(properties.getPrefix() + name));
		return names;
	}

	/**
	 * Registers the imported configuration, unless this is a refresh of the application.
	 */
	private static void register(ConfigurableBootstrapContext context, Binder binder, BindHandler decryption,
			KvConfigProperties properties) {
		if (!context.isRegistered(ImportedConfig.class)) {
			ImportedConfig config = new ImportedConfig(binder, decryption, new ImportPolicy(properties));
			context.register(ImportedConfig.class, InstanceSupplier.of(config));
			context.addCloseListener(config::register);
		}
	}

}
