package dev.kvserver.server.internal.service.coordination;

/**
 * Thrown when a request does not match the state of an election or a lock. The exception
 * has no stack trace, since it is only converted to an error response.
 */
final class CoordinationException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	CoordinationException(String message) {
		super(message, null, false, false);
	}

}
