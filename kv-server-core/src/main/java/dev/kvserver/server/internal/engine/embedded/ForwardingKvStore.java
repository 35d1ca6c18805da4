package dev.kvserver.server.internal.engine.embedded;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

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

/** A store that passes all unary calls to another one in the same way. */
public abstract class ForwardingKvStore implements KvStore {

	/** Applies the method of a call to the other store, now or later. */
	protected abstract <T> CompletableFuture<T> call(Function<KvStore, CompletableFuture<T>> method);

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

}
