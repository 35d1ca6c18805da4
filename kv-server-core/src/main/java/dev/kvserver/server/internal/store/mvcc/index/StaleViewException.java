package dev.kvserver.server.internal.store.mvcc.index;

/**
 * A compaction has removed a value that a reader of an older view needs. The reader uses
 * a newer view, or fails with {@code COMPACTED} if exactly that revision was requested.
 * Has no stack trace.
 */
public final class StaleViewException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	StaleViewException() {
		super("the view has been compacted", null, false, false);
	}

}
