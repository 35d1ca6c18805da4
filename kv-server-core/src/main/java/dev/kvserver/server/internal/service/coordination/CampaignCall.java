package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.PredecessorWait;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3electionpb.LeaderKey;
import dev.kvserver.server.internal.service.rpc.OpenCalls;

/**
 * Creates a key below the name of the election, with the proposal as its value, and waits
 * until it is the oldest one, which is that of the leader. As in etcd, the response has
 * the header of the first transaction.
 */
final class CampaignCall extends CoordinationCall<CampaignResponse> {

	private final CampaignRequest request;

	private final ByteString prefix;

	CampaignCall(KvStore store, OpenCalls calls, CampaignRequest request) {
		super(store, calls);
		this.request = request;
		this.prefix = LockKeys.prefix(request.getName());
	}

	@Override
	CompletableFuture<CampaignResponse> run() {
		return session(store(), this.request.getLease()).thenCompose(this::enter);
	}

	private CompletableFuture<CampaignResponse> enter(long lease) {
		ByteString key = LockKeys.key(this.prefix, lease);
		TxnRequest enter = TxnRequest.newBuilder()
			.addCompare(Requests.createdAt(key, 0))
			.addSuccess(Requests.putOp(key, this.request.getValue(), lease))
			.addFailure(Requests.op(keysOnly(Requests.range(key))))
			.build();
		return store().txn(enter).thenCompose((entered) -> entered(key, lease, entered));
	}

	private CompletableFuture<CampaignResponse> entered(ByteString key, long lease, TxnResponse entered) {
		LeaderKey.Builder leader = LeaderKey.newBuilder().setName(this.request.getName()).setKey(key).setLease(lease);
		ResponseHeader header = entered.getHeader();
		if (entered.getSucceeded()) {
			return await(leader.setRev(header.getRevision()).build(), header);
		}
		KeyValue existing = entered.getResponses(0).getResponseRange().getKvs(0);
		LeaderKey own = leader.setRev(existing.getCreateRevision()).build();
		// The store compares the value, so that it does not become part of a response.
		TxnRequest same = TxnRequest.newBuilder().addCompare(Requests.hasValue(key, this.request.getValue())).build();
		return store().txn(same)
			.thenCompose((compared) -> compared.getSucceeded() ? await(own, header) : proclaimAndAwait(own, header));
	}

	private CompletableFuture<CampaignResponse> proclaimAndAwait(LeaderKey own, ResponseHeader header) {
		return CandidateUpdates.proclaim(store(), own, this.request.getValue())
			.thenCompose((proclaimed) -> await(own, header));
	}

	private CompletableFuture<CampaignResponse> await(LeaderKey own, ResponseHeader header) {
		CampaignResponse response = CampaignResponse.newBuilder().setHeader(header).setLeader(own).build();
		CompletableFuture<CampaignResponse> outcome = await(new PredecessorWait(store(), this.prefix, own.getRev()))
			.thenApply((turn) -> response);
		return undoing(outcome, (failure) -> isCancelled(), () -> CandidateUpdates.resign(store(), own));
	}

}
