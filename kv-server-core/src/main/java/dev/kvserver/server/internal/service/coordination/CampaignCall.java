package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3electionpb.LeaderKey;
import dev.kvserver.server.internal.service.rpc.OpenCalls;

/**
 * Creates a key under the election's name, with the candidate's proposal as its value.
 * The call then waits until that key is the oldest one, which makes the candidate the
 * leader. As in etcd, the response has the header of the first transaction.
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
			.addSuccess(Requests.putOp(key, this.request.getValue(), lease))
			.addSuccess(Requests.op(keysOnly(Requests.range(key))))
			.build();
		return store().txn(enter).thenCompose((entered) -> entered(key, lease, entered));
	}

	private CompletableFuture<CampaignResponse> entered(ByteString key, long lease, TxnResponse entered) {
		long own = entered.getResponses(1).getResponseRange().getKvs(0).getCreateRevision();
		QueuePosition position = new QueuePosition(this.prefix, key, own, entered.getHeader().getRevision());
		CampaignResponse response = CampaignResponse.newBuilder()
			.setHeader(entered.getHeader())
			.setLeader(LeaderKey.newBuilder().setName(this.request.getName()).setKey(key).setRev(own).setLease(lease))
			.build();
		// As in etcd, a candidate whose call fails keeps its place in the queue for a
		// retry.
		return finish(position, await(position, CandidateUpdates.NOT_LEADER), false).thenApply((header) -> response);
	}

}
