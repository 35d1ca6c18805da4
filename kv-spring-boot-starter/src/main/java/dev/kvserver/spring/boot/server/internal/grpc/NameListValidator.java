package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Collection;
import java.util.List;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;

/** Checks the names in a list property. */
final class NameListValidator {

	private static final MissingBeanHandler FAIL = (failure) -> {
		throw failure;
	};

	private NameListValidator() {
	}

	/** Like {@link #check}, for names that depend on the beans of a context. */
	static void checkBeans(ApplicationContext context, String property, List<String> names, String kind,
			Collection<String> known) {
		check(property, names, kind, known,
				context.getBeanProvider(MissingBeanHandler.class).getIfAvailable(() -> FAIL));
	}

	/** Fails if one of the names is unknown. The error message lists the known names. */
	static void check(String property, List<String> names, String kind, Collection<String> known) {
		check(property, names, kind, known, FAIL);
	}

	private static void check(String property, List<String> names, String kind, Collection<String> known,
			MissingBeanHandler handler) {
		for (String name : names) {
			if (!known.contains(name)) {
				handler.handle(new InvalidConfigurationPropertyValueException(property, name,
						"There is no " + kind + " '" + name + "'. " + (known.isEmpty() ? "The application has none."
								: "Known are: " + String.join(", ", known) + ".")));
			}
		}
	}

}
