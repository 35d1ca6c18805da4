package dev.kvserver.spring.boot.internal.settings;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.api.internal.SavedText;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tells the kinds of property sources apart, since each has its own pitfalls. */
final class Sources {

	/** A number or a boolean in YAML, which can follow an anchor. */
	private static final Pattern SCALAR = Pattern.compile("(?:&\\S+\\s+)?([\\w+:-]+)");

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

	/**
	 * Whether a file spells a number or a boolean differently than its value prints, as
	 * with {@code 007} or {@code NO}. A source without a readable file is trusted.
	 */
	static boolean hasOtherSpelling(ConfigurationPropertySource source, String name, Object value) {
		if (!(OriginLookup.getOrigin(source.getUnderlyingSource(), name) instanceof TextResourceOrigin origin)
				|| origin.getResource() == null || origin.getLocation() == null) {
			return false;
		}
		try {
			String file = SavedText.decode(origin.getResource().getContentAsByteArray(), name);
			String line = file.lines().skip(origin.getLocation().getLine()).findFirst().orElse("");
			Matcher written = SCALAR
				.matcher(line.substring(line.offsetByCodePoints(0, origin.getLocation().getColumn())));
			return written.lookingAt() && !written.group(1).equals(value.toString());
		}
		catch (IOException | IllegalArgumentException | IndexOutOfBoundsException ex) {
			// The file has changed since Spring has read it.
			return false;
		}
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
