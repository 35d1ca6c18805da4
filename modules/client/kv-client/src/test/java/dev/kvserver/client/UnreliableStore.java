package dev.kvserver.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

import static dev.kvserver.testing.Waiting.await;

/** A store that can be disconnected, or lose a response. */
public final class UnreliableStore extends ForwardingStore {

	private volatile boolean cut;

	private volatile boolean losesResponse;

	private final List<WatchListener> watches = new CopyOnWriteArrayList<>();

	public UnreliableStore(KvStore store) {
		super(store);
	}

	public void cut() {
		this.cut = true;
	}

	public void restore() {
		this.cut = false;
	}

	/** The next transaction is applied, but its response is lost. */
	public void loseNextResponse() {
		this.losesResponse = true;
	}

	/** The number of watches that were opened and not rejected. */
	public int watches() {
		return this.watches.size();
	}

	/** Rejects all watches that are open, of which there must be one at least. */
	public void rejectWatches(EtcdError error) {
		await().until(() -> !this.watches.isEmpty());
		this.watches.forEach((watch) -> watch.onEnded(error.exception()));
		this.watches.clear();
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		this.watches.add(listener);
		return super.watch(request, listener);
	}

	private <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> call) {
		return this.cut ? unavailable() : call.get();
	}

	private static <T> CompletableFuture<T> unavailable() {
		return CompletableFuture.failedFuture(new KvUnavailableException("cut off", null));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		if (this.losesResponse) {
			this.losesResponse = false;
			return super.txn(request).thenCompose((response) -> unavailable());
		}
		return send(() -> super.txn(request));
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return send(() -> super.deleteRange(request));
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return send(() -> super.leaseGrant(request));
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return send(() -> super.leaseRevoke(request));
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return send(() -> super.leaseKeepAlive(id));
	}

}
