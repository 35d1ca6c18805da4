package dev.kvserver.spring.boot.autoconfigure;

/**
 * Thrown if users or backups are configured wrongly, or the port for other members would
 * not be protected. Unlike Spring Boot's exception for invalid properties, it does not
 * cause their values to be logged.
 */
final class InvalidPropertiesException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String problem;

	private final String action;

	/** Both texts are complete sentences. */
	InvalidPropertiesException(String problem, String action) {
		super(problem + " " + action);
		this.problem = problem;
		this.action = action;
	}

	String problem() {
		return this.problem;
	}

	String action() {
		return this.action;
	}

}
