package dev.kvserver.server.options;

/** What a server does when one of its threads or its disk has failed. */
public enum FailurePolicy {

	/** Reopens the server with the same data, and retries until this succeeds. */
	REOPEN,

	/** Does nothing. The server rejects calls and is reported as not live. */
	STAY,

	/**
	 * Shuts the JVM down with exit code 1, or with 0 if the member was removed from its
	 * cluster.
	 */
	EXIT

}
