package dev.kvserver.server.internal.shared.failure;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;

/** Thrown if another server holds the lock of a directory. */
public final class DirectoryInUseException extends StorageException {

	private static final long serialVersionUID = 1L;

	public DirectoryInUseException(String message, @Nullable Throwable cause) {
		super(message, cause);
	}

}
