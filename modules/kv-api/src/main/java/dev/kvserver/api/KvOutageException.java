package dev.kvserver.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when this instance cannot reach a majority of the cluster's members, or cannot
 * reach the database that holds the store. Calls fail without waiting for their timeout,
 * and succeed again once the majority or the database is available. A write that was
 * already in progress has an {@linkplain #isOutcomeUnknown() unknown outcome}. Also
 * thrown for an update that was not sent, since those before it found the store
 * unavailable.
 */
public final class KvOutageException extends KvUnavailableException {

	private static final long serialVersionUID = 1L;

	private final boolean outcomeUnknown;

	/**
	 * Creates the exception.
	 * @param message what is missing
	 * @param outcomeUnknown whether the call is a write that may have been proposed
	 */
	public KvOutageException(String message, boolean outcomeUnknown) {
		this(message, null, outcomeUnknown);
	}

	/**
	 * Creates the exception with a cause.
	 * @param message what is missing
	 * @param cause the failure that has shown the outage, if any
	 * @param outcomeUnknown whether the call is a write that may have been proposed
	 */
	public KvOutageException(String message, @Nullable Throwable cause, boolean outcomeUnknown) {
		super(message, cause);
		this.outcomeUnknown = outcomeUnknown;
	}

	@Override
	public boolean isOutcomeUnknown() {
		return this.outcomeUnknown;
	}

}
