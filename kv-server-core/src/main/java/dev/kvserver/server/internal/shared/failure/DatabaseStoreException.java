package dev.kvserver.server.internal.shared.failure;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;

/**
 * Thrown if the store in a database cannot be opened. The message explains how to fix the
 * problem.
 */
public class DatabaseStoreException extends StorageException {

	private static final long serialVersionUID = 1L;

	public DatabaseStoreException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
