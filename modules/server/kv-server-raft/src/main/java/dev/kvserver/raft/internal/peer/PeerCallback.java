package dev.kvserver.raft.internal.peer;

/**
 * Receives the outcome of a request to another member. Exactly one of the methods is
 * called once, on any thread, and must not block.
 */
interface PeerCallback {

	/** Called with the response, of kind RESPONSE or ERROR. */
	void responded(byte[] message);

	/** Called if there will be no response. */
	void failed(PeerException failure);

}
