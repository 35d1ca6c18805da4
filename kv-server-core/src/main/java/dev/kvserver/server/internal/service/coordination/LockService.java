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
import dev.kvserver.server.internal.service.rpc.OpenCalls;
import io.grpc.stub.StreamObserver;

/** {@code v3lockpb.Lock}. */
public final class LockService extends LockGrpc.LockImplBase {

	private final Supplier<KvStore> stores;

	private final OpenCalls calls;

	private final Acquisitions acquisitions;

	/**
	 * Creates the service.
	 * @param stores returns the store with the permissions of the current caller; called
	 * at the start of each call
	 * @param calls ends the waiting calls when the server stops
	 * @param acquisitions starts the calls that may wait
	 */
	public LockService(Supplier<KvStore> stores, OpenCalls calls, Acquisitions acquisitions) {
		this.stores = stores;
		this.calls = calls;
		this.acquisitions = acquisitions;
	}

	@Override
	public void lock(LockRequest request, StreamObserver<LockResponse> observer) {
		this.acquisitions.start(new LockCall(this.stores.get(), this.calls, request), observer);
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
