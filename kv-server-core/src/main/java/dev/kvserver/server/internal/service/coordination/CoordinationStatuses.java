package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.slf4j.LoggerFactory;

/**
 * Converts failures to the status for clients. etcd implements these services as a client
 * of itself, and returns the messages of errors, but not their codes.
 */
final class CoordinationStatuses {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(CoordinationStatuses.class));

	private CoordinationStatuses() {
	}

	static StatusRuntimeException status(Throwable failure) {
		Throwable cause = (failure instanceof CompletionException && failure.getCause() != null) ? failure.getCause()
				: failure;
		if (cause instanceof EtcdException refusal) {
			return ((refusal.error() == EtcdError.STOPPED) ? EtcdError.STOPPED.status()
					: Status.UNKNOWN.withDescription(refusal.getMessage()))
				.asRuntimeException();
		}
		if (cause instanceof CancellationException) {
			return Status.CANCELLED.withDescription(cause.getMessage()).asRuntimeException();
		}
		if (!(cause instanceof CoordinationException)) {
			FAILURES.report("A request failed", cause);
		}
		return Status.UNKNOWN.withDescription(cause.getMessage()).asRuntimeException();
	}

}
