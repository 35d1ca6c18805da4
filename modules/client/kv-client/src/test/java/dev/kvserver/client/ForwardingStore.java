package dev.kvserver.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/** Forwards all calls to another store, so that tests can override some of them. */
public class ForwardingStore extends ForwardingKvStore {

	private final KvStore store;

	public ForwardingStore(KvStore store) {
		this.store = store;
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		return send.apply(this.store);
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.store.watch(request, listener);
	}

	@Override
	public @Nullable ByteString get(String key, Duration timeout) {
		return this.store.get(key, timeout);
	}

	@Override
	public long put(String key, ByteString value, Duration timeout) {
		return this.store.put(key, value, timeout);
	}

	@Override
	public boolean delete(String key, Duration timeout) {
		return this.store.delete(key, timeout);
	}

}
