package dev.kvserver.spring.config.internal;

import java.util.Arrays;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Evaluates {@code spring.config.activate} of documents. Spring Boot does this for files,
 * but only once, and these documents can change.
 *
 * @param profiles the active profiles, or the default ones
 * @param platform the cloud platform, {@code null} if unknown
 */
record DocumentActivation(List<String> profiles, @Nullable CloudPlatform platform) {

	static final String PROPERTIES = "spring.config.activate.";

	static DocumentActivation of(List<String> profiles, Binder binder) {
		CloudPlatform platform = Arrays.stream(CloudPlatform.values())
			.filter((candidate) -> candidate.isEnforced(binder))
			.findFirst()
			.orElseGet(() -> CloudPlatform.getActive(new StandardEnvironment()));
		return new DocumentActivation(List.copyOf(profiles), platform);
	}

	boolean accepts(PropertySource<?> document) {
		Binder binder = new Binder(ConfigurationPropertySources.from(document));
		String[] expressions = binder.bind(PROPERTIES + "on-profile", String[].class).orElse(new String[0]);
		CloudPlatform wanted = binder.bind(PROPERTIES + "on-cloud-platform", CloudPlatform.class).orElse(null);
		return (wanted == null || wanted == this.platform)
				&& (expressions.length == 0 || Profiles.of(expressions).matches(this.profiles::contains));
	}

}
