package dev.kvserver.client.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/**
 * Holds requests back until the {@code start} future completes, and then sends them in
 * their order. Watches are not delayed, since they reconnect anyway. Thread-safe.
 */
public final class DelayedKvStore extends ForwardingKvStore {

	private final KvStore store;

	/** Done when all earlier requests were sent. Written under the lock of this. */
	private volatile CompletableFuture<?> sent;

	public DelayedKvStore(KvStore store, CompletableFuture<?> start) {
		this.store = store;
		this.sent = start;
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // the inner future is returned
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		if (this.sent.isDone()) {
			return send.apply(this.store);
		}
		synchronized (this) {
			CompletableFuture<CompletableFuture<T>> next = this.sent
				.handle((before, failure) -> send.apply(this.store));
			this.sent = next;
			return next.thenCompose((response) -> response);
		}
	}

	@Override
	public boolean isEmbedded() {
		return this.store instanceof ForwardingKvStore forwarding && forwarding.isEmbedded();
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.store.watch(request, listener);
	}

}
