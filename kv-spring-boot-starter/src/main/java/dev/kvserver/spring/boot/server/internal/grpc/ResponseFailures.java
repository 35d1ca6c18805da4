package dev.kvserver.spring.boot.server.internal.grpc;

import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;

/**
 * Lets the {@link ExceptionHandling} see exceptions that interceptors throw while sending
 * a response. Spring gRPC only catches exceptions while it delivers a request, but etcd's
 * services respond later. This interceptor therefore comes last in the chain and catches
 * those exceptions. It closes the call with a status whose cause is the exception, and
 * the handlers then see that cause.
 */
final class ResponseFailures implements NonBlockingInterceptor {

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(new ClosingCall<>(call), headers);
	}

	/** Drops what the service sends after a failure. */
	private static final class ClosingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

		private volatile boolean failed;

		ClosingCall(ServerCall<Q, A> call) {
			super(call);
		}

		@Override
		public void sendHeaders(Metadata headers) {
			send(() -> super.sendHeaders(headers));
		}

		@Override
		public void sendMessage(A message) {
			send(() -> super.sendMessage(message));
		}

		@Override
		public void close(Status status, Metadata trailers) {
			send(() -> super.close(status, trailers));
		}

		private void send(Runnable operation) {
			if (this.failed) {
				return;
			}
			try {
				operation.run();
			}
			catch (RuntimeException ex) {
				// Set the flag last: if close() throws too, the call is still open and
				// must be closed again.
				super.close(Status.UNKNOWN.withCause(ex), new Metadata());
				this.failed = true;
			}
		}

	}

}
