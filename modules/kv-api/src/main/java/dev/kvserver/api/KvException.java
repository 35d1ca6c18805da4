package dev.kvserver.api;

import java.util.EnumSet;
import java.util.Set;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A call of the store has failed. All exceptions of {@link KvStore} and of the clients on
 * top of it have this type, with an embedded server and with an external one. Subclasses
 * are for the reasons that callers usually handle. This class itself is for all others,
 * such as a refusal by an interceptor or a proxy, or an interrupt.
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
	 * Creates the exception for a failed call that is not one of etcd's errors.
	 * @param status the status of the call
	 * @return the exception, whose cause is gRPC's
	 */
	public static KvException of(Status status) {
		RuntimeException cause = status.asRuntimeException();
		return new KvException(status.getCode(), cause.getMessage(), cause);
	}

	/**
	 * Creates the exception for a thread that was interrupted while it waited, and sets
	 * its interrupt flag again.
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
	 * Whether a write may have been applied in spite of the failure, or may still be. It
	 * must then not be repeated, unless it can safely be applied twice.
	 * @return {@code false} if the call has certainly changed nothing
	 */
	public boolean isOutcomeUnknown() {
		return !REFUSALS.contains(this.code);
	}

}
