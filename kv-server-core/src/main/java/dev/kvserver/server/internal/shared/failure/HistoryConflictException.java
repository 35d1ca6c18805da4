package dev.kvserver.server.internal.shared.failure;

/**
 * Thrown when a server does not start because its backup location has writes that the
 * server lacks, or belongs to another running server. No data is changed.
 */
public final class HistoryConflictException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final String problem;

	private final String action;

	/**
	 * Creates an exception. The message contains both texts.
	 * @param problem the reason, without a period at the end
	 * @param action what to do about it, without a period at the end
	 */
	public HistoryConflictException(String problem, String action) {
		super(problem + ". " + action);
		this.problem = problem;
		this.action = action;
	}

	/** Returns the first part of the message. */
	public String problem() {
		return this.problem;
	}

	/** Returns the second part of the message. */
	public String action() {
		return this.action;
	}

}
