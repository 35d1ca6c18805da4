package dev.kvserver.server.internal.engine.embedded;

import java.util.concurrent.CompletableFuture;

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
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.service.kv.KvRequests;

/** The store for applications in the same JVM. */
public final class EmbeddedKvStore implements KvStore {

	private final KvRequests requests;

	private final EmbeddedLeases leases;

	private final EmbeddedWatches watches;

	public EmbeddedKvStore(KvRequests requests, EmbeddedLeases leases, EmbeddedWatches watches) {
		this.requests = requests;
		this.leases = leases;
		this.watches = watches;
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return FutureCompletion.of(RangeResponse.class, (done) -> this.requests.range(request, done));
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return FutureCompletion.of(PutResponse.class, (done) -> this.requests.put(request, done));
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return FutureCompletion.of(DeleteRangeResponse.class, (done) -> this.requests.deleteRange(request, done));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return FutureCompletion.of(TxnResponse.class, (done) -> this.requests.txn(request, done));
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return FutureCompletion.of(CompactionResponse.class, (done) -> this.requests.compact(request, done));
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return this.leases.grant(request);
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return this.leases.revoke(request);
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return this.leases.keepAlive(id);
	}

	@Override
	public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(long id) {
		return this.leases.timeToLive(id);
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.watches.open(request, listener);
	}

}
