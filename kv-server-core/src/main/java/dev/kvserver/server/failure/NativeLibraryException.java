package dev.kvserver.server.failure;

import dev.kvserver.api.KvSpi;

/** Thrown when RocksDB's native library cannot be loaded. */
@KvSpi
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
