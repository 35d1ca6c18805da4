package dev.kvserver.server.internal.service.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import io.grpc.MethodDescriptor;

/**
 * Holds back the requests and the events of one call, so that a test decides the order in
 * which the steps of several calls reach a store. One thread.
 */
final class SteppedStore extends ForwardingKvStore {

	private final KvStore store;

	private final List<Step> steps = new ArrayList<>();

	SteppedStore(KvStore store) {
		this.store = store;
	}

	/** Passes on a request, a response or an event, and returns whether there was one. */
	boolean step() {
		if (this.steps.isEmpty() || !this.steps.get(0).due().getAsBoolean()) {
			return false;
		}
		this.steps.remove(0).action().run();
		return true;
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		CompletableFuture<T> result = new CompletableFuture<>();
		this.steps.add(new Step(() -> true, () -> {
			Runnable respond = send.apply(this.store)
				.<Runnable>handle((response, failure) -> () -> Futures.complete(result, response, failure))
				.join();
			this.steps.add(new Step(() -> true, respond));
		}));
		return result;
	}

	/** Only supports waiting for the deletion of one key. */
	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		long created = createRevision(request.getKey(), request.getStartRevision());
		Step step = new Step(() -> createRevision(request.getKey(), 0) != created,
				() -> listener.onResponse(firstEvents(request)));
		this.steps.add(step);
		return () -> this.steps.remove(step);
	}

	private long createRevision(ByteString key, long revision) {
		List<KeyValue> found = this.store.range(Requests.range(key).toBuilder().setRevision(revision).build())
			.join()
			.getKvsList();
		return found.isEmpty() ? 0 : found.get(0).getCreateRevision();
	}

	private WatchResponse firstEvents(WatchCreateRequest request) {
		CompletableFuture<WatchResponse> first = new CompletableFuture<>();
		Watch watch = this.store.watch(request, (response) -> {
			if (response.getEventsCount() > 0) {
				first.complete(response);
			}
		});
		try (watch) {
			return KvStore.await(first, Duration.ofMinutes(1));
		}
	}

	private record Step(BooleanSupplier due, Runnable action) {
	}

}
