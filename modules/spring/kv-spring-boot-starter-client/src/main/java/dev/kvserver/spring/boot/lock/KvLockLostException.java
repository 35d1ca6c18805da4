package dev.kvserver.spring.boot.lock;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Text;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the lock of a {@link KvLocked} method or of a web request was lost before
 * it was released, or when a transaction cannot commit because its thread has lost a lock
 * of {@code KvLocks}. The method may have overlapped with another holder. Its transaction
 * and its caller's are rolled back, unless the loss was only noticed during or after the
 * commit. Like an {@link InterruptedException}, this exception replaces the interrupt
 * flag that the loss has set.
 */
public class KvLockLostException extends KvException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates the exception.
	 * @param name the name of the lock
	 * @param cause what the method has thrown, {@code null} for nothing
	 */
	public KvLockLostException(String name, @Nullable Throwable cause) {
		super(Status.Code.UNKNOWN, "The lock " + Text.quote(name) + " was lost before it was released", cause);
	}

}
