package dev.kvserver.client.internal.context;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.TracedFuture;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * The store that a client hands out. It gives requests their spans, except for the
 * streams of watches.
 */
final class ClientStore extends ForwardingKvStore {

	private final KvStore store;

	private final @Nullable ClientTracing tracing;

	ClientStore(KvStore store, @Nullable ClientTracing tracing) {
		this.store = store;
		this.tracing = tracing;
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.store.watch(request, listener);
	}

	@Override
	public @Nullable ByteString get(String key, Duration timeout) {
		return this.<@Nullable ByteString>block(KVGrpc.getRangeMethod(), Requests.range(ByteString.copyFromUtf8(key)),
				(store) -> store.get(key, timeout));
	}

	@Override
	public long put(String key, ByteString value, Duration timeout) {
		return block(KVGrpc.getPutMethod(), Requests.put(Keys.of(key), value, 0),
				(store) -> store.put(key, value, timeout));
	}

	@Override
	public boolean delete(String key, Duration timeout) {
		return block(KVGrpc.getDeleteRangeMethod(), Requests.delete(ByteString.copyFromUtf8(key)),
				(store) -> store.delete(key, timeout));
	}

	private <T extends @Nullable Object> T block(MethodDescriptor<?, ?> method, Message request,
			Function<KvStore, T> send) {
		ClientTracing spans = this.tracing;
		if (spans == null) {
			return send.apply(this.store);
		}
		Metadata headers = new Metadata();
		TracedFuture<T> traced = spans.start((tracer) -> tracer.call(method, request, headers));
		return (traced != null) ? traced.span().runAndEnd(() -> send.apply(spans.store(headers)))
				: send.apply(this.store);
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		ClientTracing spans = this.tracing;
		if (spans == null) {
			return send.apply(this.store);
		}
		Metadata headers = new Metadata();
		TracedFuture<T> traced = spans.start((tracer) -> tracer.call(method, request, headers));
		if (traced == null) {
			return send.apply(this.store);
		}
		try {
			connect(traced.span().run(() -> send.apply(spans.store(headers))), traced);
			return traced;
		}
		catch (RuntimeException | Error ex) {
			traced.completeExceptionally(ex);
			throw ex;
		}
	}

	private static <T> void connect(CompletableFuture<T> response, TracedFuture<T> traced) {
		Futures.onDone(response, (value, failure) -> Futures.complete(traced, value, failure));
		Futures.onDone(traced, (value, failure) -> {
			if (traced.isCancelled()) {
				response.cancel(true);
			}
		});
	}

}
