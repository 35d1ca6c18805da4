package dev.kvserver.server.internal.engine.embedded;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.lease.LeaseService;
import dev.kvserver.server.internal.service.lease.LeaseTimes;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.lease.Lessor;

/** The lease calls of the embedded store. */
public final class EmbeddedLeases {

	private final Lessor lessor;

	private final LeaseTimes times;

	private final Proposer proposer;

	private final ResponseHeaders headers;

	private final SpaceQuota quota;

	private final Authorizer authorizer;

	private final Credentials caller;

	private final ReadBarrier barrier;

	public EmbeddedLeases(Lessor lessor, LeaseTimes times, Proposer proposer, ResponseHeaders headers, SpaceQuota quota,
			Authorizer authorizer, Credentials caller, ReadBarrier barrier) {
		this.lessor = lessor;
		this.times = times;
		this.proposer = proposer;
		this.headers = headers;
		this.quota = quota;
		this.authorizer = authorizer;
		this.caller = caller;
		this.barrier = barrier;
	}

	CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request) {
		return FutureCompletion.of(LeaseGrantResponse.class,
				(done) -> LeaseService.grant(request, this.lessor, this.quota,
						() -> this.authorizer.mayUseReserve(this.caller), (granted) -> propose(granted, done), done));
	}

	CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request) {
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
	CompletableFuture<LeaseKeepAliveResponse> keepAlive(long id) {
		try {
			// After a failure, leases no longer expire and would seem to be renewed.
			this.barrier.requireOpen();
			this.authorizer.checkRenew(this.caller, this.lessor.find(id));
		}
		catch (EtcdException ex) {
			return CompletableFuture.failedFuture(ex);
		}
		CompletableFuture<LeaseKeepAliveResponse> future = new CompletableFuture<>();
		LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder().setHeader(header()).setID(id);
		this.times.renew(id, (ttl, failure) -> Futures.complete(future, response.setTTL(ttl).build(), failure));
		return future;
	}

	CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long id) {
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
		return time.future().thenApply((response) -> response.toBuilder().setHeader(header()).build());
	}

	private ResponseHeader header() {
		return this.headers.current();
	}

}
