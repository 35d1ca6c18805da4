package dev.kvserver.server.failure;

/**
 * Thrown if keys, certificates or a revocation list cannot be used. The message contains
 * the reason and no secrets.
 */
public final class TlsException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param message the reason
	 */
	public TlsException(String message) {
		super(message);
	}

	/**
	 * Creates an exception with a cause.
	 * @param message the reason
	 * @param cause the cause
	 */
	public TlsException(String message, Throwable cause) {
		super(message, cause);
	}

}
