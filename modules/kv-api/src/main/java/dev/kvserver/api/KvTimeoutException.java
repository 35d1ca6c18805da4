package dev.kvserver.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call times out, either in the client or in the server. It is unknown
 * whether a write was applied. The {@link #error()} is
 * {@link EtcdError#DEADLINE_EXCEEDED} if the client has stopped waiting.
 */
public final class KvTimeoutException extends EtcdException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates the exception for a caller that stops waiting.
	 * @param message the message
	 */
	public KvTimeoutException(String message) {
		this(message, null);
	}

	/**
	 * Creates the exception for a caller that stops waiting.
	 * @param message the message
	 * @param cause the cause, {@code null} for none
	 */
	public KvTimeoutException(String message, @Nullable Throwable cause) {
		super(EtcdError.DEADLINE_EXCEEDED, message, cause, true);
	}

	KvTimeoutException(EtcdError error, String text) {
		super(error, text, null, false);
	}

}
