package dev.kvserver.spring.boot.internal.testing;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/** The store of a mocked client, which rejects all requests. */
final class RejectingStore extends ForwardingKvStore {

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
