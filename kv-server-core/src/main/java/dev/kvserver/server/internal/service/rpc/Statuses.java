package dev.kvserver.server.internal.service.rpc;

import java.util.EnumMap;
import java.util.Map;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.server.internal.support.metrics.FailureLog;

import static java.util.Objects.requireNonNull;

/** Converts failures to gRPC statuses. */
public final class Statuses {

	/** The status for a call whose interceptor or service has thrown an exception. */
	public static final Status UNEXPECTED = Status.UNKNOWN
		.withDescription("unexpected error, see the log of the server");

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(Statuses.class));

	private static final Map<EtcdError, Refusal> REFUSALS = new EnumMap<>(EtcdError.class);

	static {
		for (EtcdError error : EtcdError.values()) {
			REFUSALS.put(error, new Refusal(error.status()));
		}
	}

	private Statuses() {
	}

	/**
	 * Returns the status for the client. A failure that is not one of etcd's errors is
	 * logged, and the client gets its message with the code UNKNOWN, as in etcd. An
	 * {@code OutOfMemoryError} gets the code RESOURCE_EXHAUSTED instead. A
	 * {@link KvException} keeps its code. Any thread.
	 * @param failure why the request failed
	 * @return the status to end the call with
	 */
	public static StatusRuntimeException of(Throwable failure) {
		if (failure instanceof EtcdException refused) {
			EtcdError error = refused.error();
			return (refused == error.exception()) ? requireNonNull(REFUSALS.get(error))
					: new Refusal(error.status().withDescription(refused.text()));
		}
		FAILURES.report("A request failed", failure);
		if (failure instanceof KvException known) {
			return new Refusal(known.code().toStatus().withDescription(known.getMessage()));
		}
		String message = failure.getMessage();
		Status status = (failure instanceof OutOfMemoryError) ? Status.RESOURCE_EXHAUSTED : Status.UNKNOWN;
		return new Refusal(status.withDescription((message != null) ? message : failure.toString()));
	}

	/** Ends a call at its start, and returns a listener that ignores its events. */
	public static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status) {
		call.close(status, new Metadata());
		return new ServerCall.Listener<>() {
		};
	}

	/** An exception without a stack trace. It only passes the status to gRPC. */
	private static final class Refusal extends StatusRuntimeException {

		private static final long serialVersionUID = 1L;

		Refusal(Status status) {
			super(status);
		}

		@Override
		public Throwable fillInStackTrace() {
			return this;
		}

	}

}
