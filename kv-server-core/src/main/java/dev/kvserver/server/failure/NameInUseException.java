package dev.kvserver.server.failure;

import dev.kvserver.api.KvSpi;

/**
 * Thrown when another server in this JVM uses the in-process name.
 */
@KvSpi
public final class NameInUseException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param name the name
	 * @param cause the failure
	 */
	public NameInUseException(String name, Throwable cause) {
		super("The in-process name '" + name + "' is in use", cause);
	}

}
