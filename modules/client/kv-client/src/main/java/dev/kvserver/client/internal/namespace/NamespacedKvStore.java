package dev.kvserver.client.internal.namespace;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;

/** The part of a store below a prefix. The prefix is not visible in its keys. */
public final class NamespacedKvStore extends ForwardingKvStore {

	private final KvStore store;

	private final String prefix;

	private final Namespace namespace;

	NamespacedKvStore(KvStore store, String prefix) {
		this.store = store;
		this.prefix = prefix;
		this.namespace = new Namespace(Keys.of(prefix));
	}

	/** Returns the store itself if the prefix is empty. */
	public static KvStore of(KvStore store, String prefix) {
		return prefix.isEmpty() ? store : new NamespacedKvStore(store, prefix);
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return checked(
				() -> this.store.range(this.namespace.addPrefix(request)).thenApply(this.namespace::stripPrefix));
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return checked(() -> this.store.put(this.namespace.addPrefix(request)).thenApply(this.namespace::stripPrefix));
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return checked(
				() -> this.store.deleteRange(this.namespace.addPrefix(request)).thenApply(this.namespace::stripPrefix));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return checked(() -> this.store.txn(this.namespace.addPrefix(request)).thenApply(this.namespace::stripPrefix));
	}

	/** Invalid keys are reported like errors of the store. */
	private static <T> CompletableFuture<T> checked(Supplier<CompletableFuture<T>> call) {
		try {
			return call.get();
		}
		catch (EtcdException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		return send.apply(this.store);
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.store.watch(this.namespace.addPrefix(request), new StrippingListener(this.namespace, listener));
	}

	@Override
	public @Nullable ByteString get(String key, Duration timeout) {
		return this.store.get(within(key), timeout);
	}

	@Override
	public long put(String key, ByteString value, Duration timeout) {
		return this.store.put(within(key), value, timeout);
	}

	@Override
	public boolean delete(String key, Duration timeout) {
		return this.store.delete(within(key), timeout);
	}

	private String within(String key) {
		if (key.isEmpty()) {
			throw EtcdError.EMPTY_KEY.exception();
		}
		return this.prefix + key;
	}

	private static final class StrippingListener implements WatchListener {

		private final Namespace namespace;

		private final WatchListener listener;

		StrippingListener(Namespace namespace, WatchListener listener) {
			this.namespace = namespace;
			this.listener = listener;
		}

		@Override
		public void onResponse(WatchResponse response) {
			this.listener.onResponse(this.namespace.stripPrefix(response));
		}

		@Override
		public boolean isReady() {
			return this.listener.isReady();
		}

		@Override
		public void onEnded(RuntimeException cause) {
			this.listener.onEnded(cause);
		}

	}

}
