package dev.kvserver.client.internal.lease;

/**
 * Can be implemented by the listener of an election, for work that a candidate does
 * although it does not lead. The methods are called on the client's listener threads.
 */
public interface CandidacyListener {

	/**
	 * Called when the candidate waits behind an older one, in order with the other events
	 * of the election.
	 * @param key the candidate's key, which is also its later leadership; may be passed
	 * more than once
	 */
	void onQueued(OwnedKey key);

	/** Called when a candidate has joined or left. Must not block. */
	void onCandidatesChanged();

}
