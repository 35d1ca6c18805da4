package dev.kvserver.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/**
 * Holds requests back until a start, and then sends them in their order. Watches are not
 * delayed, since they reconnect anyway. Thread-safe.
 */
final class DelayedKvStore implements KvStore {

	private final KvStore store;

	/** Done when all earlier requests were sent. Written under the lock of this. */
	private volatile CompletableFuture<?> sent;

	DelayedKvStore(KvStore store, CompletableFuture<?> start) {
		this.store = store;
		this.sent = start;
	}

	@SuppressWarnings("FutureReturnValueIgnored") // the inner future is returned
	private <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request) {
		if (this.sent.isDone()) {
			return request.get();
		}
		synchronized (this) {
			CompletableFuture<CompletableFuture<T>> next = this.sent.handle((before, failure) -> request.get());
			this.sent = next;
			return next.thenCompose((response) -> response);
		}
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return send(() -> this.store.range(request));
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return send(() -> this.store.put(request));
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return send(() -> this.store.deleteRange(request));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return send(() -> this.store.txn(request));
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return send(() -> this.store.compact(request));
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return send(() -> this.store.leaseGrant(request));
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return send(() -> this.store.leaseRevoke(request));
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return send(() -> this.store.leaseKeepAlive(id));
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.store.watch(request, listener);
	}

}
