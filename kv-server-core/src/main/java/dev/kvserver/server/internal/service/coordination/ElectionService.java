package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderKey;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3electionpb.LeaderResponse;
import dev.kvserver.proto.v3electionpb.ProclaimRequest;
import dev.kvserver.proto.v3electionpb.ProclaimResponse;
import dev.kvserver.proto.v3electionpb.ResignRequest;
import dev.kvserver.proto.v3electionpb.ResignResponse;
import dev.kvserver.server.internal.service.kv.KvRequests;
import dev.kvserver.server.internal.service.rpc.OpenCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** {@code v3electionpb.Election}. */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {

	private final Supplier<KvStore> stores;

	private final KvRequests requests;

	private final OpenCalls calls;

	private final Acquisitions acquisitions;

	/**
	 * Creates the service.
	 * @param stores returns the store with the permissions of the current caller; called
	 * at the start of each call
	 * @param requests reads the leader's key. Unlike the store, {@code KvRequests} lets
	 * the call take over the memory that is reserved for the response. It also stops
	 * waiting for memory when the client cancels the call
	 * @param calls ends the waiting calls when the server stops
	 * @param acquisitions starts the calls that may wait
	 */
	public ElectionService(Supplier<KvStore> stores, KvRequests requests, OpenCalls calls, Acquisitions acquisitions) {
		this.stores = stores;
		this.requests = requests;
		this.calls = calls;
		this.acquisitions = acquisitions;
	}

	@Override
	public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> observer) {
		this.acquisitions.start(new CampaignCall(this.stores.get(), this.calls, request), observer);
	}

	@Override
	public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> observer) {
		KvStore store = this.stores.get();
		CoordinationStatuses.respond(candidate(store, request.hasLeader(), request.getLeader()).thenCompose(
				(own) -> CandidateUpdates.proclaim(store, own, request.getValue(), request.getLeader().getLease() == 0))
			.thenApply((header) -> ProclaimResponse.newBuilder().setHeader(header).build()), observer);
	}

	@Override
	public void leader(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
		RangeRequest oldest = LockKeys.oldest(LockKeys.prefix(request.getName()));
		this.requests.ofCall().range(oldest, new LeaderCompletion(observer));
	}

	@Override
	public void observe(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
		new ObserveCall(this.stores.get(), this.requests.ofCall(), this.calls, request.getName(),
				(ServerCallStreamObserver<LeaderResponse>) observer)
			.start();
	}

	@Override
	public void resign(ResignRequest request, StreamObserver<ResignResponse> observer) {
		KvStore store = this.stores.get();
		CoordinationStatuses.respond(candidate(store, request.hasLeader(), request.getLeader())
			.thenCompose((own) -> CandidateUpdates.resign(store, own))
			.thenApply((header) -> ResignResponse.newBuilder().setHeader(header).build()), observer);
	}

	/**
	 * Returns the candidate's key. If the key names no lease, a new lease is granted and
	 * set in the result.
	 */
	private static CompletableFuture<LeaderKey> candidate(KvStore store, boolean given, LeaderKey key) {
		return given
				? CoordinationCall.session(store, key.getLease())
					.thenApply((lease) -> key.toBuilder().setLease(lease).build())
				: CompletableFuture.failedFuture(new CoordinationException("\"leader\" field must be provided"));
	}

}
