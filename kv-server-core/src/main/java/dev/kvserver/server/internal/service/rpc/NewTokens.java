package dev.kvserver.server.internal.service.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.SimpleTokens;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Delays calls with a token that another member has just issued, until it is known here,
 * too. Corresponds to etcd's {@code isValidSimpleToken}.
 */
public final class NewTokens implements ServerInterceptor {

	private final AuthStore auth;

	private final ReadBarrier barrier;

	private final LongSupplier appliedIndex;

	/**
	 * Creates the interceptor, which must be called before the one that identifies
	 * callers.
	 * @param auth whether auth is enabled
	 * @param barrier runs a call when all committed entries have been applied
	 * @param appliedIndex the index of the last applied entry; called on any thread
	 */
	public NewTokens(AuthStore auth, ReadBarrier barrier, LongSupplier appliedIndex) {
		this.auth = auth;
		this.barrier = barrier;
		this.appliedIndex = appliedIndex;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		String token = this.auth.state().enabled() ? AuthInterceptor.token(headers) : null;
		if (token == null || SimpleTokens.index(token) <= this.appliedIndex.getAsLong()) {
			return next.startCall(call, headers);
		}
		Delayed<Q> delayed = new Delayed<>();
		Runnable begin = Context.current().wrap(() -> {
			try {
				delayed.begin(next.startCall(call, headers));
			}
			catch (Throwable ex) {
				call.close(Statuses.of(ex).getStatus(), new Metadata());
			}
		});
		this.barrier.await(new ReadBarrier.Reader() {

			@Override
			public void ready() {
				begin.run();
			}

			/** The next interceptor decides about the token. */
			@Override
			public void failed(Throwable failure) {
				begin.run();
			}

		});
		return delayed;
	}

	/** Keeps the events of a call until it starts. */
	private static final class Delayed<Q> extends ServerCall.Listener<Q> {

		private final List<Consumer<ServerCall.Listener<Q>>> events = new ArrayList<>();

		private ServerCall.@Nullable Listener<Q> listener;

		synchronized void begin(ServerCall.Listener<Q> begun) {
			this.events.forEach((event) -> event.accept(begun));
			this.events.clear();
			this.listener = begun;
		}

		private synchronized void deliver(Consumer<ServerCall.Listener<Q>> event) {
			if (this.listener != null) {
				event.accept(this.listener);
			}
			else {
				this.events.add(event);
			}
		}

		@Override
		public void onMessage(Q message) {
			deliver((begun) -> begun.onMessage(message));
		}

		@Override
		public void onHalfClose() {
			deliver(ServerCall.Listener::onHalfClose);
		}

		@Override
		public void onCancel() {
			deliver(ServerCall.Listener::onCancel);
		}

		@Override
		public void onComplete() {
			deliver(ServerCall.Listener::onComplete);
		}

		@Override
		public void onReady() {
			deliver(ServerCall.Listener::onReady);
		}

	}

}
