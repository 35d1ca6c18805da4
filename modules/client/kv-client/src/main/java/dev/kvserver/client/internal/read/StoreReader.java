package dev.kvserver.client.internal.read;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.BlockingCall;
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

/**
 * Reads keys within the namespace of a client. Requests have the request timeout, and the
 * store retries them itself after a failover. Thread-safe; only the methods that return a
 * response instead of a future block.
 */
public final class StoreReader {

	private final ClientStore store;

	private final RequestTimeout timeouts;

	public StoreReader(ClientStore store, RequestTimeout timeouts) {
		this.store = store;
		this.timeouts = timeouts;
	}

	/**
	 * Reads a range in one request. Use {@link PagedRead} for a range of unknown size.
	 */
	public CompletableFuture<RangeResponse> rangeAsync(RangeRequest request) {
		return this.timeouts.withTimeout(this.store.range(request));
	}

	/** Like {@link #rangeAsync}, but blocks. */
	public RangeResponse range(RangeRequest request) {
		return BlockingCall.run(() -> rangeAsync(request));
	}

	/**
	 * Reads or compares several keys as of one revision.
	 * @throws IllegalArgumentException if the transaction has a put or a deletion
	 */
	public CompletableFuture<TxnResponse> readAsync(TxnRequest request) {
		if (!Requests.isRead(request)) {
			throw new IllegalArgumentException("The transaction writes. Pass it to a StoreWriter");
		}
		return this.timeouts.withTimeout(this.store.txn(request));
	}

	/** Like {@link #readAsync}, but blocks. */
	public TxnResponse read(TxnRequest request) {
		return BlockingCall.run(() -> readAsync(request));
	}

	/**
	 * Opens one stream of events, which ends with its connection. A {@code StoreWatcher}
	 * has watches that resume.
	 */
	public KvStore.Watch stream(WatchCreateRequest request, KvStore.WatchListener listener) {
		return this.store.watch(request, listener);
	}

	/**
	 * Reads the status of an external server. For an embedded server, the status is
	 * empty.
	 */
	public CompletableFuture<StatusResponse> status() {
		GrpcKvStore external = this.store.external();
		return (external != null) ? external.status()
				: CompletableFuture.completedFuture(StatusResponse.getDefaultInstance());
	}

	/**
	 * Whether the store is embedded. A serializable read then takes no round trip, so it
	 * is worth trying first even if its result may be stale.
	 */
	public boolean isEmbedded() {
		return this.store.target() instanceof ForwardingKvStore forwarding && forwarding.isEmbedded();
	}

	/** Returns a reader whose requests start no traces. */
	public StoreReader background() {
		return new StoreReader(this.store.background(), this.timeouts);
	}

}
