package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * Converts failures to the gRPC status that clients receive. etcd implements these
 * services as a client of itself, so it passes on an error's message, but not its status
 * code. A full prefix keeps its code, since etcd does not have that error.
 */
final class CoordinationStatuses {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(CoordinationStatuses.class));

	private CoordinationStatuses() {
	}

	static StatusRuntimeException status(Throwable failure) {
		Throwable cause = Futures.cause(failure);
		if (cause instanceof EtcdException refusal) {
			Status status = switch (refusal.error()) {
				case STOPPED -> EtcdError.STOPPED.status();
				case PREFIX_FULL -> EtcdError.PREFIX_FULL.status().withDescription(refusal.text());
				default -> Status.UNKNOWN.withDescription(refusal.getMessage());
			};
			return status.asRuntimeException();
		}
		if (cause instanceof CancellationException) {
			return Status.CANCELLED.withDescription(cause.getMessage()).asRuntimeException();
		}
		if (!(cause instanceof CoordinationException)) {
			FAILURES.report("A request failed", cause);
		}
		return Status.UNKNOWN.withDescription(cause.getMessage()).asRuntimeException();
	}

	/** Sends the outcome of a unary call to its caller. */
	static <T> void respond(CompletableFuture<T> outcome, StreamObserver<T> observer) {
		Futures.onDone(outcome, (response, failure) -> {
			if (response == null) {
				observer.onError(status(requireNonNull(failure)));
			}
			else {
				observer.onNext(response);
				observer.onCompleted();
			}
		});
	}

}
