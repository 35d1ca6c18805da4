package dev.kvserver.server.internal.shared.failure;

import dev.kvserver.api.internal.ActionableException;

/**
 * Thrown when a server does not start because its backup location has writes that the
 * server lacks, or belongs to another running server. No data is changed.
 */
public final class HistoryConflictException extends ActionableException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception. The message contains both texts.
	 * @param problem the reason, without a period at the end
	 * @param action what to do about it, without a period at the end
	 */
	public HistoryConflictException(String problem, String action) {
		super(problem, ". ", action);
	}

}
