package dev.kvserver.server.internal.engine.embedded;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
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
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.kv.KvRequests;
import dev.kvserver.server.internal.service.lease.LeaseService;
import dev.kvserver.server.internal.service.lease.LeaseTimes;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.lease.Lessor;

/** The store for applications in the same JVM. */
public final class EmbeddedKvStore implements KvStore {

	private final KvRequests requests;

	private final EmbeddedWatches watches;

	private final Lessor lessor;

	private final LeaseTimes times;

	private final Proposer proposer;

	private final ResponseHeaders headers;

	private final SpaceQuota quota;

	private final Authorizer authorizer;

	private final Credentials caller;

	private final ReadBarrier barrier;

	public EmbeddedKvStore(KvRequests requests, EmbeddedWatches watches, Lessor lessor, LeaseTimes times,
			Proposer proposer, ResponseHeaders headers, SpaceQuota quota, Authorizer authorizer, Credentials caller,
			ReadBarrier barrier) {
		this.requests = requests.as(caller);
		this.watches = watches;
		this.lessor = lessor;
		this.times = times;
		this.proposer = proposer;
		this.headers = headers;
		this.quota = quota;
		this.authorizer = authorizer;
		this.caller = caller;
		this.barrier = barrier;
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
		return FutureCompletion.of(LeaseGrantResponse.class,
				(done) -> LeaseService.grant(request, this.lessor, this.quota,
						() -> this.authorizer.mayUseReserve(this.caller), (granted) -> propose(granted, done), done));
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return FutureCompletion.of(LeaseRevokeResponse.class,
				(done) -> propose(InternalRaftRequest.newBuilder().setLeaseRevoke(request), done));
	}

	private void propose(InternalRaftRequest.Builder request, Completion completion) {
		try {
			this.authorizer.checkUser(this.caller);
			this.authorizer.propose(this.proposer, this.caller, request, completion);
		}
		catch (EtcdException ex) {
			completion.failed(ex);
		}
	}

	/** As over gRPC, the header contains the revision before the renewal. */
	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		try {
			// After a failure, leases no longer expire and would seem to be renewed.
			this.barrier.requireOpen();
			this.authorizer.checkRenew(this.caller, this.lessor.find(id));
		}
		catch (EtcdException ex) {
			return CompletableFuture.failedFuture(ex);
		}
		CompletableFuture<LeaseKeepAliveResponse> future = new CompletableFuture<>();
		LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder()
			.setHeader(this.headers.current())
			.setID(id);
		this.times.renew(id, (ttl, failure) -> Futures.complete(future, response.setTTL(ttl).build(), failure));
		return future;
	}

	@Override
	public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(long id) {
		try {
			this.barrier.requireOpen();
			this.authorizer.checkUser(this.caller);
		}
		catch (EtcdException ex) {
			return CompletableFuture.failedFuture(ex);
		}
		FutureCompletion<LeaseTimeToLiveResponse> time = new FutureCompletion<>(LeaseTimeToLiveResponse.class);
		if (!this.times.requestTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build(), time)) {
			time.done(LeaseTimes.timeToLive(id, this.lessor.find(id), this.times.nanoTime()).build());
		}
		return time.future().thenApply((response) -> response.toBuilder().setHeader(this.headers.current()).build());
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.watches.open(request, listener);
	}

}
