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

}
