package dev.kvserver.client.internal.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.TracedFuture;
import dev.kvserver.client.internal.namespace.NamespacedKvStore;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/**
 * The store that a client hands out. It adds the namespace to each request, and creates a
 * span for each request except watch streams.
 */
public final class ClientStore extends ForwardingKvStore {

	private final KvStore target;

	private final String namespace;

	private final KvStore store;

	private final ClientTracing tracing;

	private ClientStore(KvStore target, String namespace, KvStore store, ClientTracing tracing) {
		this.target = target;
		this.namespace = namespace;
		this.store = store;
		this.tracing = tracing;
	}

	public ClientStore(KvStore target, String namespace, ClientTracing tracing) {
		this(target, namespace, NamespacedKvStore.of(target, namespace), tracing);
	}

	/** Returns a store whose requests start no traces. */
	public ClientStore background() {
		return new ClientStore(this.target, this.namespace, this.store, this.tracing.background());
	}

	/** The store that gets the requests. */
	public KvStore target() {
		return this.target;
	}

	/** The connection to external servers, or {@code null} for another store. */
	public @Nullable GrpcKvStore external() {
		return (this.target instanceof GrpcKvStore external) ? external : null;
	}

	/** The prefix of all keys, which may be empty. */
	public String namespace() {
		return this.namespace;
	}

	public ClientTracing tracing() {
		return this.tracing;
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.store.watch(request, listener);
	}

	@Override
	public @Nullable ByteString get(String key, Duration timeout) {
		return this.<@Nullable ByteString>block(KVGrpc.getRangeMethod(), Requests.range(Keys.of(key)),
				(store) -> store.get(key, timeout));
	}

	@Override
	public long put(String key, ByteString value, Duration timeout) {
		return block(KVGrpc.getPutMethod(), Requests.put(Keys.of(key), value, 0),
				(store) -> store.put(key, value, timeout));
	}

	@Override
	public boolean delete(String key, Duration timeout) {
		return block(KVGrpc.getDeleteRangeMethod(), Requests.delete(Keys.of(key)),
				(store) -> store.delete(key, timeout));
	}

	private <T extends @Nullable Object> T block(MethodDescriptor<?, ?> method, Message request,
			Function<KvStore, T> send) {
		if (this.tracing.tracer() == null) {
			return send.apply(this.store);
		}
		Metadata headers = new Metadata();
		TracedFuture<T> traced = this.tracing.start((tracer) -> tracer.call(method, request, headers));
		return (traced != null) ? traced.span().runAndEnd(() -> send.apply(withHeaders(headers)))
				: send.apply(this.store);
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		if (this.tracing.tracer() == null) {
			return send.apply(this.store);
		}
		Metadata headers = new Metadata();
		TracedFuture<T> traced = this.tracing.start((tracer) -> tracer.call(method, request, headers));
		if (traced == null) {
			return send.apply(this.store);
		}
		try {
			connect(traced.span().run(() -> send.apply(withHeaders(headers))), traced);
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

	/** Only external servers receive the headers of a span. */
	private KvStore withHeaders(Metadata headers) {
		GrpcKvStore external = external();
		return (external != null) ? NamespacedKvStore.of(external.withTraceHeaders(headers), this.namespace)
				: this.store;
	}

}
