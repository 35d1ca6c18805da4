package dev.kvserver.server.internal.shared.flags;

/**
 * Thrown if etcd rejects a value. The message is the same as etcd's.
 */
public class FlagException extends Exception {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception without a stack trace.
	 * @param message etcd's message
	 */
	public FlagException(String message) {
		super(message, null, false, false);
	}

}
