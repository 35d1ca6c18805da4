package dev.kvserver.spring.boot.server.internal.grpc;

import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;

/**
 * Ensures that each call sends headers before it sends its status. In a servlet
 * container, a response that consists only of a status reaches the client as INTERNAL,
 * which would hide etcd's errors.
 */
final class HeadersBeforeStatus implements KvBuiltInInterceptor {

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(new SimpleForwardingServerCall<>(call) {

			private volatile boolean sent;

			@Override
			public void sendHeaders(Metadata responseHeaders) {
				this.sent = true;
				super.sendHeaders(responseHeaders);
			}

			@Override
			public void close(Status status, Metadata trailers) {
				if (!this.sent) {
					sendHeaders(new Metadata());
				}
				super.close(status, trailers);
			}

		}, headers);
	}

}
