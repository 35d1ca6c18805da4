package dev.kvserver.client.internal.read;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.runtime.ClientStore;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/** Passes reads to the store, which retries them itself after a failover. */
public final class DirectReader implements StoreReader {

	private final ClientStore store;

	private final RequestTimeout timeouts;

	public DirectReader(ClientStore store, RequestTimeout timeouts) {
		this.store = store;
		this.timeouts = timeouts;
	}

	@Override
	public CompletableFuture<RangeResponse> rangeAsync(RangeRequest request) {
		return this.timeouts.withTimeout(this.store.range(request));
	}

	@Override
	public CompletableFuture<TxnResponse> readAsync(TxnRequest request) {
		if (!Requests.isRead(request)) {
			throw new IllegalArgumentException("The transaction writes. Pass it to a StoreWriter");
		}
		return this.timeouts.withTimeout(this.store.txn(request));
	}

	@Override
	public KvStore.Watch stream(WatchCreateRequest request, KvStore.WatchListener listener) {
		return this.store.watch(request, listener);
	}

	@Override
	public CompletableFuture<StatusResponse> status() {
		GrpcKvStore external = this.store.external();
		return (external != null) ? external.status()
				: CompletableFuture.completedFuture(StatusResponse.getDefaultInstance());
	}

	@Override
	public boolean isEmbedded() {
		return this.store.target() instanceof ForwardingKvStore forwarding && forwarding.isEmbedded();
	}

	@Override
	public StoreReader background() {
		return new DirectReader(this.store.background(), this.timeouts);
	}

}
