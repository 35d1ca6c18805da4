package dev.kvserver.client.data;

import dev.kvserver.api.KvException;
import io.grpc.Status;

/**
 * Thrown when a transaction is aborted because other clients kept changing the keys that
 * it had read, or because a lock that it requires is lost. The transaction has changed
 * nothing.
 */
public final class KvConflictException extends KvException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates the exception.
	 * @param message describes the conflict
	 */
	public KvConflictException(String message) {
		super(Status.Code.ABORTED, message, null);
	}

}
