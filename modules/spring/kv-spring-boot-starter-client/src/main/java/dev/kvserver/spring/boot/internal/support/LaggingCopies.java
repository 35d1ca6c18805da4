package dev.kvserver.spring.boot.internal.support;

/**
 * A bean whose local copies learn of other instances' changes with a delay. A thread that
 * has acquired a lock lets them catch up, so that it sees what the previous holder did.
 */
public interface LaggingCopies {

	/** Returns when no copy is older than this call. Never fails. */
	void catchUp();

}
