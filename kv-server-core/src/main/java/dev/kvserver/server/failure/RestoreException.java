package dev.kvserver.server.failure;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when data cannot be restored from a file, or into a directory. Nothing was
 * changed unless the message says so.
 */
public class RestoreException extends StorageException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param message the file or directory, and the reason
	 * @param cause the cause, {@code null} for none
	 */
	public RestoreException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
