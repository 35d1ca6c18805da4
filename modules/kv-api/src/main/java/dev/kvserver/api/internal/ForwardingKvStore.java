package dev.kvserver.api.internal;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import io.grpc.MethodDescriptor;

/**
 * A store that forwards all unary calls to another store through a single method,
 * {@link #call}.
 */
public abstract class ForwardingKvStore implements KvStore {

	/** Handles a call by applying {@code send} to the other store, now or later. */
	protected abstract <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send);

	/**
	 * Whether the calls go to a server in this JVM, which has receipts and answers a
	 * serializable read from its own copy. A wrapper that does not say so counts as
	 * external, since it may hide an etcd.
	 */
	public boolean isEmbedded() {
		return false;
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return call(KVGrpc.getRangeMethod(), request, (store) -> store.range(request));
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return call(KVGrpc.getPutMethod(), request, (store) -> store.put(request));
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return call(KVGrpc.getDeleteRangeMethod(), request, (store) -> store.deleteRange(request));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return call(KVGrpc.getTxnMethod(), request, (store) -> store.txn(request));
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return call(KVGrpc.getCompactMethod(), request, (store) -> store.compact(request));
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return call(LeaseGrpc.getLeaseGrantMethod(), request, (store) -> store.leaseGrant(request));
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return call(LeaseGrpc.getLeaseRevokeMethod(), request, (store) -> store.leaseRevoke(request));
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return call(LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.newBuilder().setID(id).build(),
				(store) -> store.leaseKeepAlive(id));
	}

	@Override
	public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(long id) {
		return call(LeaseGrpc.getLeaseTimeToLiveMethod(), LeaseTimeToLiveRequest.newBuilder().setID(id).build(),
				(store) -> store.leaseTimeToLive(id));
	}

}
