package dev.kvserver.server.internal.shared.failure;

/**
 * Thrown when another server in this JVM uses the in-process name.
 */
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
