package dev.kvserver.client.internal.call;

import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.google.protobuf.MessageLite;
import io.grpc.Status;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.Futures;

/** Converts gRPC's errors to those of the store, and decides whether to retry. */
public final class CallFailures {

	/** The maximum number of lost responses after which one call is retried. */
	public static final int MAX_LOSSES = 5;

	/** etcd's errors by message, except the deadline error, which may be local. */
	private static final Map<String, EtcdError> BY_TEXT = Arrays.stream(EtcdError.values())
		.filter((error) -> error != EtcdError.DEADLINE_EXCEEDED)
		.collect(Collectors.toMap(EtcdError::text, (error) -> error));

	/** Transient failures: a retry may succeed later or on another server. */
	private static final Set<Status.Code> TRANSIENT = EnumSet.of(Status.Code.UNAVAILABLE, Status.Code.INTERNAL,
			Status.Code.UNKNOWN, Status.Code.CANCELLED, Status.Code.RESOURCE_EXHAUSTED, Status.Code.DEADLINE_EXCEEDED,
			Status.Code.ABORTED, Status.Code.DATA_LOSS);

	/** The errors after which the client needs a new token. */
	private static final Set<EtcdError> TOKEN = EnumSet.of(EtcdError.INVALID_AUTH_TOKEN, EtcdError.AUTH_OLD_REVISION,
			EtcdError.USER_EMPTY);

	/** The response of an etcd whose leader is moving, or that has lost its leader. */
	private static final String PROPOSAL_DROPPED = "raft proposal dropped";

	/** How Go's gRPC and Java's reject a message, with the size of that message. */
	private static final Pattern OVERSIZED = Pattern
		.compile("(?:received message larger than max \\(|exceeds maximum size \\d+: )(\\d+)");

	private CallFailures() {
	}

	/**
	 * Converts the status of a failed unary call. A request far above the size limit is
	 * rejected by the server's transport, with a status that could also follow a write.
	 */
	public static RuntimeException of(Status status, Object request) {
		Matcher oversized = OVERSIZED.matcher(String.valueOf(status.getDescription()));
		if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && request instanceof MessageLite message
				&& oversized.find() && oversized.group(1).equals(Integer.toString(message.getSerializedSize()))) {
			return EtcdError.REQUEST_TOO_LARGE.exception();
		}
		return of(status);
	}

	/** Converts the status of a failed call. */
	public static RuntimeException of(Status status) {
		String text = status.getDescription();
		EtcdError error = (text != null) ? BY_TEXT.get(text) : null;
		if (error != null) {
			return error.exception();
		}
		if (text != null && text.startsWith(EtcdError.PREFIX_FULL.text())) {
			return EtcdError.PREFIX_FULL.exception(text);
		}
		if (PROPOSAL_DROPPED.equals(text)) {
			// Like this error, it proves that no leader has accepted the write.
			return EtcdError.NO_LEADER.exception(text);
		}
		if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && text != null
				&& text.contains("gRPC message exceeds maximum size " + HeapLimit.BYTES)) {
			return new HeapLimit.Exceeded("The response", "Read fewer keys at once, in pages");
		}
		return switch (status.getCode()) {
			case DEADLINE_EXCEEDED ->
				new KvTimeoutException("No response in time: " + text, status.asRuntimeException());
			case UNAVAILABLE -> new KvUnavailableException(text, status.asRuntimeException());
			// gRPC reports this status if the connection closed before gRPC noticed.
			case UNKNOWN -> (status.getCause() instanceof ClosedChannelException)
					? new KvUnavailableException(text, status.asRuntimeException()) : KvException.of(status);
			default -> KvException.of(status);
		};
	}

	/**
	 * Converts the reason for which a server has canceled a watch. The reason contains
	 * the error's text.
	 */
	public static RuntimeException ofCancelReason(String reason) {
		for (EtcdError error : EtcdError.values()) {
			if (reason.contains(error.text())) {
				return error.exception();
			}
		}
		boolean retryable = reason.isEmpty() || reason.contains("no leader") || reason.contains("code = Unavailable")
				|| reason.contains("would take too much memory");
		Status status = retryable ? Status.UNAVAILABLE : Status.FAILED_PRECONDITION;
		return of(status.withDescription(reason));
	}

	/**
	 * Whether the same call may succeed later, or on another server. A full store stays
	 * full until somebody deletes something, so the caller has to learn of it.
	 */
	public static boolean isTransient(RuntimeException failure) {
		if (isTokenRejection(failure) || Futures.failedWith(failure, EtcdError.NOT_SUPPORTED_FOR_LEARNER)) {
			return true;
		}
		return !(failure instanceof KvException known) || (TRANSIENT.contains(known.code())
				&& !Futures.failedWith(failure, EtcdError.NO_SPACE) && !(failure instanceof HeapLimit.Exceeded));
	}

	/**
	 * Whether a read may have failed because its response was too large. Servers, proxies
	 * and transports have different texts for that.
	 */
	public static boolean isTooLarge(RuntimeException failure) {
		return (failure instanceof EtcdException etcd) ? etcd.error() == EtcdError.RESPONSE_TOO_LARGE
				: failure instanceof KvException known && known.code() == Status.Code.RESOURCE_EXHAUSTED;
	}

	/** Whether the store could not serve a call, as opposed to rejecting its request. */
	public static boolean isUnavailable(Throwable failure) {
		return failure instanceof KvTimeoutException
				|| (failure instanceof KvException known && known.code() == Status.Code.UNAVAILABLE);
	}

	/** Whether a call has failed because the store is down or full (status 503). */
	public static boolean isUnavailableOrFull(Throwable failure) {
		return isUnavailable(failure) || (failure instanceof EtcdException && isFull(failure));
	}

	/** Whether a write was rejected because the store or the key's prefix is full. */
	public static boolean isFull(Throwable failure) {
		return Futures.failedWith(failure, EtcdError.NO_SPACE) || Futures.failedWith(failure, EtcdError.PREFIX_FULL);
	}

	/**
	 * Whether the server has rejected the authentication token, as opposed to the user.
	 */
	public static boolean isTokenRejection(RuntimeException failure) {
		return failure instanceof EtcdException etcd && TOKEN.contains(etcd.error());
	}

	/** Whether a call has failed because its connection or its server has ended. */
	public static boolean isConnectionLost(Throwable failure) {
		RuntimeException cause = Futures.unwrap(failure);
		return (cause instanceof KvUnavailableException && !(cause instanceof KvOutageException))
				|| Futures.failedWith(cause, EtcdError.STOPPED) || Futures.failedWith(cause, EtcdError.LEADER_CHANGED);
	}

}
