package dev.kvserver.server.options;

/** What a server does when its disk or one of its threads has failed. */
public enum FailurePolicy {

	/** Reopens the server with the same data, and retries until this succeeds. */
	REOPEN,

	/** Does nothing. The server rejects calls and is reported as not live. */
	STAY,

	/**
	 * Shuts the JVM down. The exit code is 1, or 0 if the member was removed from its
	 * cluster.
	 */
	EXIT

}
