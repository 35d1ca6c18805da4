package dev.kvserver.server.internal.service.coordination;

import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.proto.v3lockpb.LockResponse;
import dev.kvserver.proto.v3lockpb.UnlockRequest;
import dev.kvserver.proto.v3lockpb.UnlockResponse;
import io.grpc.stub.StreamObserver;

/** {@code v3lockpb.Lock}. */
public final class LockService extends LockGrpc.LockImplBase {

	private final Supplier<KvStore> stores;

	private final OpenCalls calls = new OpenCalls();

	/**
	 * Creates the service.
	 * @param stores returns the store with the permissions of the current caller; called
	 * at the start of each call
	 */
	public LockService(Supplier<KvStore> stores) {
		this.stores = stores;
	}

	/**
	 * Ends all waiting calls with {@code STOPPED}, also later ones. Any thread.
	 */
	public void drain() {
		this.calls.drain();
	}

	@Override
	public void lock(LockRequest request, StreamObserver<LockResponse> observer) {
		new LockCall(this.stores.get(), this.calls, request).start(observer);
	}

	@Override
	public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> observer) {
		DeleteRangeRequest delete = Requests.delete(request.getKey());
		CoordinationStatuses.respond(
				this.stores.get()
					.deleteRange(delete)
					.thenApply((deleted) -> UnlockResponse.newBuilder().setHeader(deleted.getHeader()).build()),
				observer);
	}

}
