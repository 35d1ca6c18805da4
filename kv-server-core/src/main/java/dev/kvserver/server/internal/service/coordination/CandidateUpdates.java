package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.v3electionpb.LeaderKey;

/** Changes a candidate's key, unless the key was deleted or replaced. */
final class CandidateUpdates {

	static final String NOT_LEADER = "election: not leader";

	private CandidateUpdates() {
	}

	/**
	 * Sets a new value; fails if the key was deleted or replaced.
	 * @param keepsLease whether the key keeps its current lease, if it has one. This
	 * differs from etcd: if the request names no lease, etcd moves the key to a lease
	 * that nobody renews
	 */
	static CompletableFuture<ResponseHeader> proclaim(KvStore store, LeaderKey own, ByteString value,
			boolean keepsLease) {
		if (!keepsLease) {
			return put(store, own, value, own.getLease());
		}
		return store.range(CoordinationCall.keysOnly(Requests.range(own.getKey()))).thenCompose((found) -> {
			long lease = (found.getKvsCount() > 0) ? found.getKvs(0).getLease() : 0;
			return put(store, own, value, (lease != 0) ? lease : own.getLease());
		});
	}

	private static CompletableFuture<ResponseHeader> put(KvStore store, LeaderKey own, ByteString value, long lease) {
		TxnRequest txn = Requests.txnIf(Requests.createdAt(own.getKey(), own.getRev()),
				Requests.putOp(own.getKey(), value, lease));
		return store.txn(txn).thenApply((response) -> {
			if (!response.getSucceeded()) {
				throw new CoordinationException(NOT_LEADER);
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
