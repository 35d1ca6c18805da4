package dev.kvserver.raft.peer;

/** Another member cannot be reached, or has not responded in time. */
final class PeerException extends Exception {

	private static final long serialVersionUID = 1L;

	private final boolean timeout;

	private PeerException(String message, boolean timeout) {
		super(message, null, false, false);
		this.timeout = timeout;
	}

	static PeerException unreachable(String reason) {
		return new PeerException(reason, false);
	}

	static PeerException timeout() {
		return new PeerException("no response in time", true);
	}

	boolean isTimeout() {
		return this.timeout;
	}

}
