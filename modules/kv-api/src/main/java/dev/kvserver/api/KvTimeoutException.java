package dev.kvserver.api;

/**
 * There was no response to a call in time. It is unknown whether a write was applied.
 */
public final class KvTimeoutException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates the exception.
	 * @param message the message
	 */
	public KvTimeoutException(String message) {
		super(message);
	}

}
