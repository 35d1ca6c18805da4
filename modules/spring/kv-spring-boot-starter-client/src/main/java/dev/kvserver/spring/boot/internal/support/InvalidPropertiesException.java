package dev.kvserver.spring.boot.internal.support;

import dev.kvserver.api.internal.ActionableException;

/**
 * Thrown if properties are missing, unknown or do not fit together. Unlike Spring Boot's
 * exception for invalid properties, it does not cause their values to be logged.
 */
public class InvalidPropertiesException extends ActionableException {

	private static final long serialVersionUID = 1L;

	/** Both texts are complete sentences. */
	public InvalidPropertiesException(String problem, String action) {
		super(problem, " ", action);
	}

}
