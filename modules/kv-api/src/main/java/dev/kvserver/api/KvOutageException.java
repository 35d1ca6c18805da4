package dev.kvserver.api;

/**
 * Thrown when this instance cannot reach a majority of the cluster's members, or cannot
 * reach the database that holds the store. Calls fail without waiting for their timeout,
 * and succeed again once the majority or the database is available. A write that was
 * already in progress has an {@linkplain #isOutcomeUnknown() unknown outcome}.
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
		super(message, null);
		this.outcomeUnknown = outcomeUnknown;
	}

	@Override
	public boolean isOutcomeUnknown() {
		return this.outcomeUnknown;
	}

}
