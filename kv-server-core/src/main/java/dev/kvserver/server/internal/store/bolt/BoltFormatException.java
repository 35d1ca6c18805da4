package dev.kvserver.server.internal.store.bolt;

/**
 * Thrown if a file is not a valid bbolt file or cannot be read. The message names the
 * file and, if known, the offset.
 */
public final class BoltFormatException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param message the file and the problem
	 */
	public BoltFormatException(String message) {
		super(message);
	}

	BoltFormatException(String message, Throwable cause) {
		super(message, cause);
	}

}
