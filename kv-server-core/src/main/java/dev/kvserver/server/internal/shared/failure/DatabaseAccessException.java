package dev.kvserver.server.internal.shared.failure;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;

/**
 * Thrown if the database driver fails. The message includes the driver's reason.
 */
public final class DatabaseAccessException extends StorageException {

	private static final long serialVersionUID = 1L;

	public DatabaseAccessException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
