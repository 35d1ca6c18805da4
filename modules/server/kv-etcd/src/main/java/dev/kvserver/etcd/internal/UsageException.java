package dev.kvserver.etcd.internal;

/**
 * A command line that cannot be parsed. The message is the same as in Go's {@code flag}
 * package.
 */
final class UsageException extends Exception {

	private static final long serialVersionUID = 1L;

	UsageException(String message) {
		super(message, null, false, false);
	}

}
