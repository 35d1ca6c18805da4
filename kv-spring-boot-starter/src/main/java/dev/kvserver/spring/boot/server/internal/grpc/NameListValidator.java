package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Collection;
import java.util.List;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;

import dev.kvserver.spring.boot.server.internal.testing.ApplicationRecovery;

/** Checks the names in a list property. */
final class NameListValidator {

	private static final Log logger = LogFactory.getLog(NameListValidator.class);

	private NameListValidator() {
	}

	/**
	 * Like {@link #check}, but only warns in a test, whose context may lack beans of the
	 * application.
	 */
	static void checkBeans(ApplicationContext context, String property, List<String> names, String kind,
			Collection<String> known) {
		if (!context.containsBean(ApplicationRecovery.BEAN_NAME)) {
			check(property, names, kind, known);
			return;
		}
		names.stream()
			.filter((name) -> !known.contains(name))
			.forEach((name) -> logger.warn("The context of this test has no " + kind + " '" + name + "', which '"
					+ property + "' names. Outside a test, this fails the start"));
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
