package dev.kvserver.spring.boot.lock;

import dev.kvserver.api.KvException;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a {@link KvLocked} method has not run, because its lock was not acquired in
 * time. The message names the lock and its holder.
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
