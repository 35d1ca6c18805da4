package dev.kvserver.server.internal.shared.failure;

import dev.kvserver.server.failure.StorageException;

/** Thrown when RocksDB's native library cannot be loaded. */
public final class NativeLibraryException extends StorageException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param message the location of the library and the reason
	 * @param cause the failure
	 */
	public NativeLibraryException(String message, Throwable cause) {
		super(message, cause);
	}

}
