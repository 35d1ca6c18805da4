package dev.kvserver.etcd.internal;

/**
 * A command line that cannot be parsed. The message is that of Go's package flag.
 */
final class UsageException extends Exception {

	private static final long serialVersionUID = 1L;

	UsageException(String message) {
		super(message, null, false, false);
	}

}
