package dev.kvserver.spring.boot.internal.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.validation.FieldError;

/**
 * Suggests an action if imported configuration may have caused a startup failure. The
 * embedded server is often the only one that could delete the key, and it stops with the
 * application.
 */
final class StartupFailureExplainer {

	private static final Log logger = LogFactory.getLog(StartupFailureExplainer.class);

	private StartupFailureExplainer() {
	}

	/**
	 * If the failure is about an imported value, adds a suppressed
	 * {@link KvConfigException} for the failure analyzer. Other failures may have any
	 * cause, so they keep their report, and the suggested action is logged.
	 */
	static void explain(Throwable failure, List<ImportedProperty> imported) {
		List<Throwable> causes = causes(failure);
		if (imported.isEmpty() || causes.stream().anyMatch(KvConfigException.class::isInstance)) {
			return;
		}
		Set<String> values = causes.stream()
			.flatMap((cause) -> rejectedValues(cause).stream())
			.map(Object::toString)
			.collect(Collectors.toSet());
		String suspects = imported.stream()
			.filter((property) -> values.contains(property.text()))
			.limit(KvConfigException.NAMES_MAX)
			.map(ImportedProperty::describe)
			.collect(Collectors.joining(" or "));
		if (suspects.isEmpty()) {
			logger.error("The start has failed with configuration that was imported from 'kv:'. "
					+ "If an imported value is the cause: " + KvConfigException.WAY_OUT);
			return;
		}
		failure.addSuppressed(new KvConfigException("The application cannot use the value of " + suspects + ": "
				+ NestedExceptionUtils.getMostSpecificCause(failure), KvConfigException.WAY_OUT, null));
	}

	private static List<Throwable> causes(Throwable failure) {
		Set<Throwable> causes = Collections.newSetFromMap(new IdentityHashMap<>());
		Throwable cause = failure;
		while (cause != null && causes.add(cause)) {
			cause = cause.getCause();
		}
		return List.copyOf(causes);
	}

	private static List<Object> rejectedValues(Throwable cause) {
		List<Object> values = new ArrayList<>();
		// After a validation, the property is just the last one that was bound.
		if (cause instanceof BindException binding && !(cause.getCause() instanceof BindValidationException)) {
			ConfigurationProperty property = binding.getProperty();
			add(values, (property != null) ? property.getValue() : null);
		}
		else if (cause instanceof BindValidationException validation) {
			validation.getValidationErrors()
				.forEach((error) -> add(values, (error instanceof FieldError field) ? field.getRejectedValue() : null));
		}
		else if (cause instanceof InvalidConfigurationPropertyValueException invalid) {
			add(values, invalid.getValue());
		}
		else if (cause instanceof TypeMismatchException mismatch) {
			add(values, mismatch.getValue());
		}
		else if (cause instanceof ConversionFailedException conversion) {
			add(values, conversion.getValue());
		}
		return values;
	}

	private static void add(List<Object> values, @Nullable Object value) {
		if (value != null) {
			values.add(value);
		}
	}

}
