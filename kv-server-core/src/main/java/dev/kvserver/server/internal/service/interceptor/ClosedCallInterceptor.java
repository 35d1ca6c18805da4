package dev.kvserver.server.internal.service.interceptor;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Runs after the application's interceptors. If one of them closes a call, gRPC reports
 * the call as complete, although the service is still watching or waiting. This
 * interceptor makes the call look canceled to the service, and drops anything that the
 * service sends afterwards.
 */
public final class ClosedCallInterceptor implements ServerInterceptor {

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		Closable<Q, A> closable = new Closable<>(call);
		return new SimpleForwardingServerCallListener<>(next.startCall(closable, headers)) {

			@Override
			public void onComplete() {
				if (closable.closedByService) {
					super.onComplete();
				}
				else {
					closable.abandoned = true;
					super.onCancel();
				}
			}

		};
	}

	private static final class Closable<Q, A> extends SimpleForwardingServerCall<Q, A> {

		private volatile boolean closedByService;

		private volatile boolean abandoned;

		Closable(ServerCall<Q, A> call) {
			super(call);
		}

		@Override
		public boolean isCancelled() {
			return this.abandoned || super.isCancelled();
		}

		@Override
		public void sendHeaders(Metadata headers) {
			if (!this.abandoned) {
				super.sendHeaders(headers);
			}
		}

		@Override
		public void sendMessage(A message) {
			if (!this.abandoned) {
				super.sendMessage(message);
			}
		}

		@Override
		public void close(Status status, Metadata trailers) {
			this.closedByService = true;
			if (!this.abandoned) {
				super.close(status, trailers);
			}
		}

	}

}
