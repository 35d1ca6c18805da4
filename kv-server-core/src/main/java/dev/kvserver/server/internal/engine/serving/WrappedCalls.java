package dev.kvserver.server.internal.engine.serving;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.service.interceptor.ExtensionThreads;
import dev.kvserver.server.internal.service.interceptor.ExtensionThreads.PooledCall;
import dev.kvserver.server.internal.service.interceptor.ResponseContext;
import dev.kvserver.server.internal.service.watch.grpc.WatchMessages;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's interceptors, and finds out what they can see of a call. An
 * interceptor only sees the responses if it wraps the call, and the requests if it wraps
 * the listener. Most interceptors do neither. The responses of their calls are therefore
 * not parsed, and the calls need no thread of the pool after they have started.
 */
final class WrappedCalls implements ServerInterceptor {

	private static final Context.Key<Boolean> WRAPPED = Context.keyWithDefault("kv-wrapped-call", false);

	private final ServerInterceptor application;

	private WrappedCalls(List<ServerInterceptor> application) {
		this.application = new CompositeInterceptor(application);
	}

	/**
	 * Returns a chain in which one instance of this class replaces everything from the
	 * application's first interceptor to its last one.
	 * @param added the interceptors, in the order in which a call passes them
	 */
	static List<ServerInterceptor> in(List<ServerInterceptor> added) {
		List<Boolean> reading = added.stream().map(KvBuiltInInterceptor::readsResponses).toList();
		int first = reading.indexOf(true);
		if (first < 0) {
			return added;
		}
		int end = reading.lastIndexOf(true) + 1;
		List<ServerInterceptor> chain = new ArrayList<>(added.subList(0, first));
		chain.add(new WrappedCalls(added.subList(first, end)));
		chain.addAll(added.subList(end, added.size()));
		chain.add(WrappedCalls::restoreContext);
		return chain;
	}

	private static <Q, A> ServerCall.Listener<Q> restoreContext(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return next.startCall(WRAPPED.get() ? new ResponseContext<>(call) : call, headers);
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		Handler<Q, A> handler = new Handler<>(call, next);
		ServerCall.Listener<Q> listener = this.application.interceptCall(handler.shown, headers, handler);
		if (handler.pooled != null && !listener.equals(handler.listener)) {
			handler.pooled.onListenerWrapped();
		}
		return listener;
	}

	/** Continues one call after the application's interceptors, on any thread. */
	private static final class Handler<Q, A> implements ServerCallHandler<Q, A> {

		private final @Nullable PooledCall pooled = ExtensionThreads.currentCall();

		private final ServerCall<Q, A> call;

		/** The call as the application's interceptors receive it. */
		private final ServerCall<Q, A> shown;

		private final ServerCallHandler<Q, A> next;

		/** The listener that the application's interceptors have received. */
		private volatile ServerCall.@Nullable Listener<Q> listener;

		Handler(ServerCall<Q, A> call, ServerCallHandler<Q, A> next) {
			this.call = call;
			this.shown = WatchMessages.encoding(call);
			this.next = next;
		}

		@Override
		public ServerCall.Listener<Q> startCall(ServerCall<Q, A> passed, Metadata headers) {
			ServerCall.Listener<Q> started = this.shown.equals(passed) ? this.next.startCall(this.call, headers)
					: startWrapped(passed, headers);
			this.listener = started;
			return started;
		}

		private ServerCall.Listener<Q> startWrapped(ServerCall<Q, A> wrapper, Metadata headers) {
			if (this.pooled != null) {
				this.pooled.onCallWrapped();
			}
			return Contexts.interceptCall(Context.current().withValue(WRAPPED, true), WatchMessages.parsing(wrapper),
					headers, this.next);
		}

	}

}
