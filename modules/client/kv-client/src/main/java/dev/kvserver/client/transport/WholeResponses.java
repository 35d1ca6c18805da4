package dev.kvserver.client.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.DaemonThreads;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * Delivers the response to a unary call in a single task, if possible on the thread that
 * {@link BlockingCall waits for it}. Otherwise, gRPC would wake a thread of its pool for
 * the headers, for the message and for the status, and that thread would wake the caller.
 * <p>
 * This interceptor must be the one closest to the transport. In that position, the event
 * loop only parses and buffers the response. The event loop never runs other interceptors
 * or dependent stages, which may block.
 */
final class WholeResponses implements ClientInterceptor {

	@Override
	public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
		// A blocking stub has its own executor, and waits until that executor receives a
		// task.
		if (method.getType() != MethodDescriptor.MethodType.UNARY || options.getExecutor() != null) {
			return next.newCall(method, options);
		}
		Executor executor = Context.current().fixedContextExecutor(BlockingCall.executor(DaemonThreads.ASYNC));
		return new SimpleForwardingClientCall<>(next.newCall(method, options.withExecutor(Runnable::run))) {

			@Override
			public void start(Listener<R> listener, Metadata headers) {
				super.start(new ResponseCollector<>(listener, executor), headers);
			}

		};
	}

	private static final class ResponseCollector<R> extends ClientCall.Listener<R> {

		private final List<Runnable> events = new ArrayList<>(2);

		private final ClientCall.Listener<R> listener;

		private final Executor executor;

		ResponseCollector(ClientCall.Listener<R> listener, Executor executor) {
			this.listener = listener;
			this.executor = executor;
		}

		@Override
		public void onHeaders(Metadata headers) {
			this.events.add(() -> this.listener.onHeaders(headers));
		}

		@Override
		public void onMessage(R message) {
			this.events.add(() -> this.listener.onMessage(message));
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			this.executor.execute(() -> this.listener.onClose(replay(status), trailers));
		}

		/** If the listener throws an exception, the call fails, as it does in gRPC. */
		private Status replay(Status status) {
			try {
				this.events.forEach(Runnable::run);
				return status;
			}
			catch (RuntimeException | Error ex) {
				return Status.CANCELLED.withDescription("An interceptor has failed to read the response").withCause(ex);
			}
		}

	}

}
