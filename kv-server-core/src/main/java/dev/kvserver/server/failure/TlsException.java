package dev.kvserver.server.failure;

import dev.kvserver.api.KvSpi;

/**
 * Thrown if keys, certificates or a revocation list cannot be used. The message contains
 * the reason and no secrets.
 */
@KvSpi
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
