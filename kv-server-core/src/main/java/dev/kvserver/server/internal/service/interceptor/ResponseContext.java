package dev.kvserver.server.internal.service.interceptor;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Passes responses to the application's interceptors in the gRPC context that those
 * interceptors have built for the call. A service that responds on the thread of the
 * request does the same, but etcd's services also respond later, from other threads.
 */
public final class ResponseContext {

	private ResponseContext() {
	}

	/**
	 * Returns the interceptors, followed by one that restores their context. Adds nothing
	 * if only built-in interceptors see the responses.
	 * @param interceptors in the order in which a call passes them
	 */
	public static List<ServerInterceptor> after(List<ServerInterceptor> interceptors) {
		if (interceptors.stream().noneMatch(KvBuiltInInterceptor::readsResponses)) {
			return interceptors;
		}
		List<ServerInterceptor> all = new ArrayList<>(interceptors);
		all.add(ResponseContext::capture);
		return all;
	}

	private static <Q, A> ServerCall.Listener<Q> capture(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		Context context = Context.current();
		return next.startCall(new SimpleForwardingServerCall<>(call) {

			@Override
			public void request(int count) {
				context.run(() -> super.request(count));
			}

			@Override
			public void sendHeaders(Metadata sent) {
				context.run(() -> super.sendHeaders(sent));
			}

			@Override
			public void sendMessage(A message) {
				context.run(() -> super.sendMessage(message));
			}

			@Override
			public void close(Status status, Metadata trailers) {
				context.run(() -> super.close(status, trailers));
			}

		}, headers);
	}

}
