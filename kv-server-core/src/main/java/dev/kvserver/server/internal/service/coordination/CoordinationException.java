package dev.kvserver.server.internal.service.coordination;

/**
 * A request that does not match the state of an election or a lock. It has no stack
 * trace, since it becomes a response.
 */
final class CoordinationException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	CoordinationException(String message) {
		super(message, null, false, false);
	}

	static CoordinationException notLeader() {
		return new CoordinationException("election: not leader");
	}

	static CoordinationException noLeader() {
		return new CoordinationException("election: no leader");
	}

	static CoordinationException noLeaderKey() {
		return new CoordinationException("\"leader\" field must be provided");
	}

	static CoordinationException expired() {
		return new CoordinationException("mutex: session is expired");
	}

}
