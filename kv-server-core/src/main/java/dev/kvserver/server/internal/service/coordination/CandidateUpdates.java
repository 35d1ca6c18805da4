package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.v3electionpb.LeaderKey;

/** Changes the key of a candidate, unless it was deleted or replaced. */
final class CandidateUpdates {

	private CandidateUpdates() {
	}

	/** Sets another value; fails if the key was deleted or replaced. */
	static CompletableFuture<ResponseHeader> proclaim(KvStore store, LeaderKey own, ByteString value) {
		TxnRequest txn = Requests.txnIf(Requests.createdAt(own.getKey(), own.getRev()),
				Requests.putOp(own.getKey(), value, own.getLease()));
		return store.txn(txn).thenApply((response) -> {
			if (!response.getSucceeded()) {
				throw new CoordinationException("election: not leader");
			}
			return response.getHeader();
		});
	}

	/** Deletes the key, unless it was deleted or replaced. */
	static CompletableFuture<ResponseHeader> resign(KvStore store, LeaderKey own) {
		TxnRequest txn = Requests.txnIf(Requests.createdAt(own.getKey(), own.getRev()),
				Requests.deleteOp(own.getKey()));
		return store.txn(txn).thenApply((response) -> response.getHeader());
	}

}
