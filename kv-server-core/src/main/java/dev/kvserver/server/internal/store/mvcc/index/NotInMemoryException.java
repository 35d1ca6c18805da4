package dev.kvserver.server.internal.store.mvcc.index;

/**
 * Thrown if a value is not in memory and the reader must not block on the disk. Has no
 * stack trace.
 */
public final class NotInMemoryException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	NotInMemoryException() {
		super("a value is not in memory", null, false, false);
	}

}
