package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * The key of a call in the queue of a lock or an election.
 * <p>
 * All calls with the same name and lease share one key, for example a call and its retry
 * on another member. In etcd, each of them deletes the key when it is cancelled, even if
 * another one has told its client that it is the holder. Here, each call writes the key
 * when it enters, so that the store can decide whether another call relies on it.
 *
 * @param prefix the prefix of all keys of the queue
 * @param key the key
 * @param createRevision the revision that created the key, which is its place in the
 * queue
 * @param enterRevision the revision at which this call wrote the key
 */
record QueuePosition(ByteString prefix, ByteString key, long createRevision, long enterRevision) {

	/**
	 * Deletes the key, unless a later call has entered, or an earlier one may have won.
	 */
	CompletableFuture<TxnResponse> leave(KvStore store) {
		RequestOp delete = Requests.deleteOp(this.key);
		return store.txn(Requests.txnIf(Requests.modifiedAt(this.key, this.enterRevision),
				(this.enterRevision == this.createRevision) ? delete : unlessFirst(delete)));
	}

	private RequestOp unlessFirst(RequestOp operation) {
		Compare noneIsOlder = LockKeys.none(this.prefix)
			.toBuilder()
			.setResult(Compare.CompareResult.GREATER)
			.setCreateRevision(this.createRevision - 1)
			.build();
		return Requests.op(TxnRequest.newBuilder().addCompare(noneIsOlder).addFailure(operation).build());
	}

}
