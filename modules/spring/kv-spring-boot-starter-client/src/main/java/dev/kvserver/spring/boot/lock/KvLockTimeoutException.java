package dev.kvserver.spring.boot.lock;

import dev.kvserver.api.KvException;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a {@link KvLocked} method or the handler behind a {@code KvRequestLock} has
 * not run, because its lock was not acquired in time, or when {@code KvLocks} has waited
 * too long within a transaction. The message names the lock, while its holder is only
 * logged. A web request that fails with it gets the status 503.
 */
public class KvLockTimeoutException extends KvException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates the exception.
	 * @param message the message
	 * @param cause why the holder is unknown, {@code null} if the server has responded
	 */
	public KvLockTimeoutException(String message, @Nullable Throwable cause) {
		super(Status.Code.ABORTED, message, cause);
	}

}
