package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.v3electionpb.LeaderKey;

/** Changes the key of a candidate, unless it was deleted or replaced. */
final class CandidateUpdates {

	private CandidateUpdates() {
	}

	/** Sets another value; fails if the key was deleted or replaced. */
	static CompletableFuture<ResponseHeader> proclaim(KvStore store, LeaderKey own, ByteString value) {
		TxnRequest txn = TxnRequest.newBuilder()
			.addCompare(LockKeys.createdAt(own.getKey(), own.getRev()))
			.addSuccess(LockKeys.put(own.getKey(), value, own.getLease()))
			.build();
		return store.txn(txn).thenApply((response) -> {
			if (!response.getSucceeded()) {
				throw CoordinationException.notLeader();
			}
			return response.getHeader();
		});
	}

	/** Deletes the key, unless it was deleted or replaced. */
	static CompletableFuture<ResponseHeader> resign(KvStore store, LeaderKey own) {
		TxnRequest txn = TxnRequest.newBuilder()
			.addCompare(LockKeys.createdAt(own.getKey(), own.getRev()))
			.addSuccess(LockKeys.delete(own.getKey()))
			.build();
		return store.txn(txn).thenApply((response) -> response.getHeader());
	}

}
