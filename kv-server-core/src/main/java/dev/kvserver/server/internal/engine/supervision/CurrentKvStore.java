package dev.kvserver.server.internal.engine.supervision;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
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
import dev.kvserver.server.internal.engine.Engine;
import org.jspecify.annotations.Nullable;

/**
 * The store of the current engine. Without an engine, calls fail with the error of a
 * stopped server, and watches end.
 */
public final class CurrentKvStore implements KvStore {

	private final Supplier<@Nullable Engine> engine;

	public CurrentKvStore(Supplier<@Nullable Engine> engine) {
		this.engine = engine;
	}

	private <T> CompletableFuture<T> call(Function<KvStore, CompletableFuture<T>> method) {
		Engine current = this.engine.get();
		return (current != null) ? method.apply(current.embedded())
				: CompletableFuture.failedFuture(EtcdError.STOPPED.exception());
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return call((store) -> store.range(request));
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return call((store) -> store.put(request));
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return call((store) -> store.deleteRange(request));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return call((store) -> store.txn(request));
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return call((store) -> store.compact(request));
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return call((store) -> store.leaseGrant(request));
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return call((store) -> store.leaseRevoke(request));
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return call((store) -> store.leaseKeepAlive(id));
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		Engine current = this.engine.get();
		if (current != null) {
			return current.embedded().watch(request, listener);
		}
		listener.onEnded(EtcdError.STOPPED.exception());
		return () -> {
		};
	}

}
