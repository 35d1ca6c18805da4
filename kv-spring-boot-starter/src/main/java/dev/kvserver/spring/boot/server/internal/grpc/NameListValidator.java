package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Collection;
import java.util.List;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Checks the names in a list property. */
final class NameListValidator {

	private NameListValidator() {
	}

	/** Fails with a list of the known names if a name is not among them. */
	static void check(String property, List<String> names, String kind, Collection<String> known) {
		for (String name : names) {
			if (!known.contains(name)) {
				throw new InvalidConfigurationPropertyValueException(property, name,
						"There is no " + kind + " '" + name + "'. " + (known.isEmpty() ? "The application has none."
								: "Known are: " + String.join(", ", known) + "."));
			}
		}
	}

}
