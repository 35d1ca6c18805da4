package dev.kvserver.api;

import java.util.EnumSet;
import java.util.Set;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call to the store fails. All exceptions from {@link KvStore} and from the
 * clients built on it have this type, whether the server is embedded or external.
 * Subclasses represent the failures that callers usually handle. This class itself
 * represents all other failures, such as a rejection by an interceptor or a proxy, or an
 * interrupt.
 */
public class KvException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	/**
	 * Status codes which guarantee that a write was not applied. RESOURCE_EXHAUSTED is
	 * not among them, since etcd applies the write that exceeds its quota.
	 */
	private static final Set<Status.Code> REFUSALS = EnumSet.of(Status.Code.INVALID_ARGUMENT, Status.Code.NOT_FOUND,
			Status.Code.ALREADY_EXISTS, Status.Code.PERMISSION_DENIED, Status.Code.FAILED_PRECONDITION,
			Status.Code.ABORTED, Status.Code.OUT_OF_RANGE, Status.Code.UNIMPLEMENTED, Status.Code.UNAUTHENTICATED);

	private final Status.Code code;

	/**
	 * Creates the exception.
	 * @param code the kind of the failure
	 * @param message the message, {@code null} for none
	 * @param cause the cause, {@code null} for none
	 */
	public KvException(Status.Code code, @Nullable String message, @Nullable Throwable cause) {
		super(message, cause);
		this.code = code;
	}

	/** An exception without a stack trace is immutable, so threads can share it. */
	KvException(Status.Code code, String message, @Nullable Throwable cause, boolean stackTrace) {
		super(message, cause, stackTrace, stackTrace);
		this.code = code;
	}

	/**
	 * Creates the exception for a call that has failed with something other than an etcd
	 * error.
	 * @param status the status of the call
	 * @return the exception, with gRPC's exception as its cause
	 */
	public static KvException of(Status status) {
		RuntimeException cause = status.asRuntimeException();
		return new KvException(status.getCode(), cause.getMessage(), cause);
	}

	/**
	 * Creates the exception for a thread that was interrupted while waiting, and restores
	 * the thread's interrupt flag.
	 * @param cause the interrupt
	 * @return the exception, with the code CANCELLED
	 */
	public static KvException interrupted(InterruptedException cause) {
		Thread.currentThread().interrupt();
		return new KvException(Status.Code.CANCELLED, "Interrupted while waiting for a response", cause);
	}

	/**
	 * The kind of the failure.
	 * @return the code that the server has sent, or that describes the client's own
	 * failure
	 */
	public Status.Code code() {
		return this.code;
	}

	/**
	 * Whether a write may have been applied in spite of the failure, or may still be
	 * applied. If so, retry the write only if it is idempotent.
	 * @return {@code false} if the call has certainly changed nothing
	 */
	public boolean isOutcomeUnknown() {
		return !REFUSALS.contains(this.code);
	}

}
