package dev.kvserver.server.internal.engine.supervision;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.embedded.ForwardingKvStore;
import org.jspecify.annotations.Nullable;

/**
 * The store of the current engine. Without an engine, calls fail with the error of a
 * stopped server, and watches end.
 */
public final class CurrentKvStore extends ForwardingKvStore {

	private final Supplier<@Nullable Engine> engine;

	public CurrentKvStore(Supplier<@Nullable Engine> engine) {
		this.engine = engine;
	}

	@Override
	protected <T> CompletableFuture<T> call(Function<KvStore, CompletableFuture<T>> method) {
		Engine current = this.engine.get();
		return (current != null) ? method.apply(current.embedded())
				: CompletableFuture.failedFuture(EtcdError.STOPPED.exception());
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		Engine current = this.engine.get();
		if (current != null) {
			return current.embedded().watch(request, listener);
		}
		listener.onEnded(EtcdError.STOPPED.exception());
		return () -> {
		};
	}

}
