package dev.kvserver.spring.config.internal;

import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.convert.ConversionException;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;

import dev.kvserver.api.internal.Text;

/**
 * Why a change is not valid.
 *
 * @param reason the properties and what is wrong with them. Exception messages are left
 * out, since they quote values
 * @param details the exception for the log, {@code null} if the reason says enough
 */
record InvalidChange(String reason, @Nullable Throwable details) {

	static InvalidChange of(RuntimeException failure) {
		if (failure instanceof KvConfigException) {
			return new InvalidChange(String.valueOf(failure.getMessage()), null);
		}
		Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
		if (root instanceof BindValidationException validation) {
			return new InvalidChange(validation.getValidationErrors()
				.getAllErrors()
				.stream()
				.limit(KvConfigException.MAX_NAMES)
				.map(InvalidChange::describe)
				.sorted()
				.collect(Collectors.joining("; ")), null);
		}
		if (root instanceof UnboundConfigurationPropertiesException unbound) {
			return new InvalidChange(unbound.getUnboundProperties()
				.stream()
				.limit(KvConfigException.MAX_NAMES)
				.map((property) -> quote(property.getName()) + " is unknown")
				.collect(Collectors.joining("; ")), null);
		}
		if (failure.getCause() instanceof BindException binding && binding.getCause() instanceof ConversionException) {
			return new InvalidChange(
					quote(binding.getName()) + " cannot be converted to " + binding.getTarget().getType(), null);
		}
		return new InvalidChange("the binding has failed with " + root.getClass().getSimpleName(), failure);
	}

	private static String describe(ObjectError error) {
		String name = error.getObjectName() + ((error instanceof FieldError field) ? "." + field.getField() : "");
		String message = error.getDefaultMessage();
		return quote(name) + ": " + Text.escape(String.valueOf((message != null) ? message : error.getCode()));
	}

	private static String quote(Object name) {
		return Text.quote(name.toString());
	}

}
