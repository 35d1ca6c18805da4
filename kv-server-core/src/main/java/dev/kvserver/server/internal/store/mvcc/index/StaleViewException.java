package dev.kvserver.server.internal.store.mvcc.index;

/**
 * Thrown if a reader of an older view needs a value that a compaction has removed. The
 * reader then retries on a newer view, or fails with {@code COMPACTED} if the request
 * requires the compacted revision. Has no stack trace.
 */
public final class StaleViewException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	StaleViewException() {
		super("the view has been compacted", null, false, false);
	}

}
