package dev.kvserver.api;

/**
 * The majority of the cluster's members, or the database that keeps the store, is down or
 * cannot be reached from here, so calls fail without waiting for their timeout. They
 * succeed again when it has returned. A write that was already in progress has an
 * {@linkplain #isOutcomeUnknown() unknown outcome}.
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
