package dev.kvserver.api;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when no server can be reached, or when the connection is lost before a response
 * arrives. It is unknown whether a write was applied, unless {@link #isOutcomeUnknown()}
 * is false.
 */
public sealed class KvUnavailableException extends KvException permits KvOutageException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates the exception.
	 * @param message the reason, if it is known
	 * @param cause the failure of the transport, if any
	 */
	public KvUnavailableException(@Nullable String message, @Nullable Throwable cause) {
		super(Status.Code.UNAVAILABLE, message, cause);
	}

}
