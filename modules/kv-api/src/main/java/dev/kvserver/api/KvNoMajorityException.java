package dev.kvserver.api;

/**
 * The majority of the cluster's members is down or cannot be reached from here, so calls
 * fail without waiting for their timeout. They succeed again when it has returned. A
 * write that was already in progress has an {@linkplain #isOutcomeUnknown() unknown
 * outcome}.
 */
public final class KvNoMajorityException extends KvUnavailableException {

	private static final long serialVersionUID = 1L;

	private final boolean outcomeUnknown;

	/**
	 * Creates the exception.
	 * @param evidence why the majority is considered lost; the end of the message
	 * @param outcomeUnknown whether the call is a write that may have been proposed
	 */
	public KvNoMajorityException(String evidence, boolean outcomeUnknown) {
		super("No majority of the cluster is available: " + evidence, null);
		this.outcomeUnknown = outcomeUnknown;
	}

	@Override
	public boolean isOutcomeUnknown() {
		return this.outcomeUnknown;
	}

}
