package dev.kvserver.server.options;

import java.time.Duration;

/**
 * What a server does when one of its threads or its disk has failed.
 *
 * @param action the action
 * @param recoveryTimeout with {@link Action#REOPEN}, how long the server can be down
 * before it is reported as not live; above 0, at most 100 years. Attempts to reopen it
 * continue after that
 */
public record FailurePolicy(Action action, Duration recoveryTimeout) {

	/** Reopens the server. After 5 minutes it is reported as not live. */
	public static final FailurePolicy DEFAULT = new FailurePolicy(Action.REOPEN, Duration.ofMinutes(5));

	/**
	 * Checks the duration.
	 */
	public FailurePolicy {
		Checks.positive(recoveryTimeout, "recoveryTimeout");
	}

	/** The action after a failure. */
	public enum Action {

		/** Reopens the server with the same data, and retries until this succeeds. */
		REOPEN,

		/** Does nothing. The server rejects calls and is reported as not live. */
		STAY,

		/**
		 * Shuts the JVM down with exit code 1, or with 0 if the member was removed from
		 * its cluster.
		 */
		EXIT

	}

}
