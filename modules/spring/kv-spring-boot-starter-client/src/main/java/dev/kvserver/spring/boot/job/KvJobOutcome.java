package dev.kvserver.spring.boot.job;

/** The state of a job's turn. */
public enum KvJobOutcome {

	/** No turn is recorded. */
	NONE,

	/** The turn has begun, and has not ended yet. */
	RUNNING,

	/** The method has returned, or its publisher has completed. */
	SUCCEEDED,

	/** The method has thrown an exception, which the instance that ran it has logged. */
	FAILED,

	/** The turn was interrupted, or its instance has died. */
	UNFINISHED

}
