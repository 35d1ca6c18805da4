package dev.kvserver.api.internal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown for an invalid option or argument. Exposes the parts of its message separately.
 */
public final class InvalidOptionException extends IllegalArgumentException {

	private static final long serialVersionUID = 1L;

	private final String option;

	private final String problem;

	private final String expected;

	/**
	 * Creates an exception.
	 * @param option the name of the option
	 * @param problem names the option and what is wrong with it, such as its value
	 * @param expected describes the valid values
	 * @param cause the cause, {@code null} for none
	 */
	public InvalidOptionException(String option, String problem, String expected, @Nullable Throwable cause) {
		super(problem + " (expected: " + expected + ")", cause);
		this.option = option;
		this.problem = problem;
		this.expected = expected;
	}

	public String option() {
		return this.option;
	}

	public String problem() {
		return this.problem;
	}

	public String expected() {
		return this.expected;
	}

}
