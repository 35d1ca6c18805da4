package dev.kvserver.server.internal.service.coordination;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.PredecessorWait;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.proto.v3lockpb.LockResponse;
import dev.kvserver.server.internal.service.rpc.OpenCalls;

/**
 * Creates a key below the name of the lock, and waits until it is the oldest one, which
 * holds the lock.
 */
final class LockCall extends CoordinationCall<LockResponse> {

	private final long lease;

	private final ByteString prefix;

	LockCall(KvStore store, OpenCalls calls, LockRequest request) {
		super(store, calls);
		this.lease = request.getLease();
		this.prefix = LockKeys.prefix(request.getName());
	}

	@Override
	CompletableFuture<LockResponse> run() {
		return session(store(), this.lease).thenCompose(this::contend);
	}

	private CompletableFuture<LockResponse> contend(long leaseId) {
		ByteString key = LockKeys.key(this.prefix, leaseId);
		return store().txn(enter(key, leaseId)).thenCompose((entered) -> entered(key, entered));
	}

	private TxnRequest enter(ByteString key, long id) {
		RequestOp oldest = Requests.op(keysOnly(LockKeys.oldest(this.prefix)));
		return TxnRequest.newBuilder()
			.addCompare(Requests.createdAt(key, 0))
			.addSuccess(Requests.putOp(key, ByteString.EMPTY, id))
			.addSuccess(oldest)
			.addFailure(Requests.op(keysOnly(Requests.range(key))))
			.addFailure(oldest)
			.build();
	}

	private CompletableFuture<LockResponse> entered(ByteString key, TxnResponse entered) {
		long own = entered.getSucceeded() ? entered.getHeader().getRevision()
				: entered.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
		List<KeyValue> oldest = entered.getResponses(1).getResponseRange().getKvsList();
		if (oldest.isEmpty() || oldest.get(0).getCreateRevision() == own) {
			return undoing(CompletableFuture.completedFuture(response(entered.getHeader(), key)),
					(failure) -> isCancelled() && entered.getSucceeded(), () -> release(key));
		}
		return undoing(
				await(new PredecessorWait(store(), this.prefix, own)).thenCompose((turn) -> verifyOwnership(key)),
				(failure) -> failure != null || isCancelled(), () -> release(key));
	}

	/** The lease may have expired during the wait, which deletes the key. */
	private CompletableFuture<LockResponse> verifyOwnership(ByteString key) {
		return store().range(keysOnly(Requests.range(key))).thenApply((found) -> {
			if (found.getKvsCount() == 0) {
				throw new CoordinationException("mutex: session is expired");
			}
			return response(found.getHeader(), key);
		});
	}

	private CompletableFuture<DeleteRangeResponse> release(ByteString key) {
		return store().deleteRange(Requests.delete(key));
	}

	private static LockResponse response(ResponseHeader header, ByteString key) {
		return LockResponse.newBuilder().setHeader(header).setKey(key).build();
	}

}
