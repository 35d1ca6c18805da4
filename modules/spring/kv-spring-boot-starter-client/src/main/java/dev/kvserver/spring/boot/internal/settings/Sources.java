package dev.kvserver.spring.boot.internal.settings;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tells the kinds of property sources apart, since each has its own pitfalls. */
final class Sources {

	private Sources() {
	}

	static boolean isEmptyVariable(ConfigurationPropertySource source, Object value) {
		// Spring Cloud's decrypted values have the same class, so the name decides.
		return nameOf(source).endsWith(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)
				&& value.toString().isBlank();
	}

	static boolean isYaml(@Nullable ConfigurationPropertySource source) {
		return source != null && source.getUnderlyingSource() instanceof OriginTrackedMapPropertySource file
				&& !file.getName().contains(".properties");
	}

	/** Whether a source has the defaults with which the starters isolate a test. */
	static boolean isOurs(ConfigurationPropertySource source) {
		return nameOf(source).startsWith("kvTest");
	}

	static String nameOf(ConfigurationPropertySource source) {
		return (source.getUnderlyingSource() instanceof PropertySource<?> named) ? named.getName() : "";
	}

	/** Returns the name as it is written in its source, such as that of a variable. */
	static String nameOf(ConfigurationProperty property) {
		return (property.getOrigin() instanceof PropertySourceOrigin origin) ? origin.getPropertyName()
				: property.getName().toString();
	}

}
