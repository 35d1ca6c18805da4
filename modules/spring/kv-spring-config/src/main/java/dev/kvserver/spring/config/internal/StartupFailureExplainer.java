package dev.kvserver.spring.config.internal;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.api.internal.Causes;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

/**
 * Suggests an action if imported configuration may have caused a startup failure. The
 * user often cannot simply delete the bad key, since it is stored in the embedded server,
 * which stops with the application.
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
		List<Throwable> causes = Causes.of(failure);
		if (imported.isEmpty() || causes.stream().anyMatch(KvConfigException.class::isInstance)) {
			return;
		}
		Set<String> values = causes.stream()
			.flatMap(StartupFailureExplainer::rejectedValues)
			.map(Object::toString)
			.collect(Collectors.toSet());
		String suspects = imported.stream()
			.filter((property) -> values.contains(property.text()))
			.limit(KvConfigException.MAX_NAMES)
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

	private static Stream<Object> rejectedValues(Throwable cause) {
		// For a validation failure, getProperty() is merely the last bound property.
		if (cause instanceof BindException binding && !(cause.getCause() instanceof BindValidationException)) {
			return Stream.ofNullable(binding.getProperty()).map(ConfigurationProperty::getValue);
		}
		if (cause instanceof BindValidationException validation) {
			List<ObjectError> errors = validation.getValidationErrors().getAllErrors();
			return errors.stream()
				.flatMap((error) -> Stream
					.ofNullable((error instanceof FieldError field) ? field.getRejectedValue() : null));
		}
		if (cause instanceof InvalidConfigurationPropertyValueException invalid) {
			return Stream.ofNullable(invalid.getValue());
		}
		if (cause instanceof TypeMismatchException mismatch) {
			return Stream.ofNullable(mismatch.getValue());
		}
		return Stream
			.ofNullable((cause instanceof ConversionFailedException conversion) ? conversion.getValue() : null);
	}

}
