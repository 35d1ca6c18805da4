package dev.kvserver.api.internal;

/**
 * A failure whose message consists of a problem and of what the user can do about it.
 * Reports, such as Spring Boot's failure analysis, show the two parts separately.
 */
public abstract class ActionableException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String problem;

	private final String action;

	protected ActionableException(String problem, String separator, String action) {
		super(problem + separator + action);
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
