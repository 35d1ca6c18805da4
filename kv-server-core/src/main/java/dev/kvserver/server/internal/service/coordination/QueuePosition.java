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
 * The key that represents a call in a lock's or an election's queue.
 * <p>
 * All calls with the same name and lease share one key, for example a call and its retry
 * on another member. In etcd, cancelling any of these calls deletes the key, even if
 * another call has already made its client the holder. Here, each call writes the key on
 * entering the queue, so that the store can tell whether another call relies on the key.
 *
 * @param prefix the prefix of all keys in the queue
 * @param key the key
 * @param createRevision the revision that created the key, which is its place in the
 * queue
 * @param enterRevision the revision at which this call wrote the key
 */
record QueuePosition(ByteString prefix, ByteString key, long createRevision, long enterRevision) {

	/**
	 * Deletes the key. The key is kept if a later call has written it again, or if an
	 * earlier call with the same key may already be the holder.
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
