package dev.kvserver.spring.boot.internal.support;

/**
 * Thrown if properties are missing, unknown or do not fit together. Unlike Spring Boot's
 * exception for invalid properties, it does not cause their values to be logged.
 */
public class InvalidPropertiesException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String problem;

	private final String action;

	/** Both texts are complete sentences. */
	public InvalidPropertiesException(String problem, String action) {
		super(problem + " " + action);
		this.problem = problem;
		this.action = action;
	}

	/** Returns what is wrong. */
	public String problem() {
		return this.problem;
	}

	/** Returns how to correct it. */
	public String action() {
		return this.action;
	}

}
