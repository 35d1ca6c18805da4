package dev.kvserver.client.internal.parts;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientStore;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.internal.runtime.ListenerExecutor;
import dev.kvserver.client.internal.runtime.SystemTimer;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * Rejects all requests. It replaces the store of a client that a test has mocked, so that
 * the beans that are built on that client can still be created.
 */
final class RejectingStore extends ForwardingKvStore {

	/** Shared by all mocks. It is never closed, and only has daemon threads. */
	static final ClientParts PARTS = parts();

	private static ClientParts parts() {
		SystemTimer timer = new SystemTimer();
		ListenerExecutor listeners = new ListenerExecutor(DaemonThreads.cachedPool("kv-client-listener"), timer,
				Backoff.DEFAULT_INITIAL, Backoff.DEFAULT_MAX);
		RequestTimeout timeouts = new RequestTimeout(RequestTimeout.DEFAULT, false);
		ValueEncryption encryption = new ValueEncryption("",
				() -> List.of(UUID.randomUUID() + "/" + UUID.randomUUID()));
		ClientScheduler scheduler = new ClientScheduler(timer, listeners, timeouts, Backoff.DEFAULT_INITIAL,
				Backoff.DEFAULT_MAX);
		ClientStore store = new ClientStore(new RejectingStore(), "", new ClientTracing(null, false));
		return new ClientParts(store, timeouts, scheduler, encryption, List.of());
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		return CompletableFuture.failedFuture(rejection());
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		listener.onEnded(rejection());
		return () -> {
		};
	}

	private static KvException rejection() {
		return new KvException(Status.Code.FAILED_PRECONDITION,
				"The KvClient is a mock, which has no store. Use a spy instead, such as @MockitoSpyBean", null);
	}

}
