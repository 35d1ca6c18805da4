package dev.kvserver.server.internal.engine.supervision;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * The store of the application, which looks up its target for each call. Its callbacks
 * never run on a thread of the engine. Without a store, calls fail with the error of a
 * stopped server, and watches end.
 */
public final class CurrentKvStore extends ForwardingKvStore {

	private final Supplier<@Nullable KvStore> target;

	private final Executor callbacks;

	public CurrentKvStore(Supplier<@Nullable KvStore> target, Executor callbacks) {
		this.target = target;
		this.callbacks = callbacks;
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		KvStore current = this.target.get();
		return (current != null) ? completedBy(BlockingCall.executor(this.callbacks), send.apply(current))
				: CompletableFuture.failedFuture(EtcdError.STOPPED.exception());
	}

	/** Returns a future with the same outcome that is completed on the given executor. */
	@SuppressWarnings("FutureReturnValueIgnored") // only the action matters
	public static <T> CompletableFuture<T> completedBy(Executor executor, CompletableFuture<T> future) {
		if (future.isDone()) {
			return future;
		}
		CompletableFuture<T> result = new CompletableFuture<>();
		future.whenCompleteAsync((response, failure) -> Futures.complete(result, response, failure), executor);
		return result;
	}

	@Override
	public boolean isEmbedded() {
		return true;
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		KvStore current = this.target.get();
		if (current != null) {
			CallbackWatch watch = new CallbackWatch(listener, this.callbacks);
			watch.open(current, request);
			return watch;
		}
		listener.onEnded(EtcdError.STOPPED.exception());
		return () -> {
		};
	}

}
