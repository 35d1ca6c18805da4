package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.proto.v3lockpb.LockResponse;
import dev.kvserver.server.internal.service.rpc.OpenCalls;

/**
 * Creates a key under the lock's name, and waits until that key is the oldest one, which
 * makes the caller the lock's holder.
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
			.addFailure(Requests.op(PutRequest.newBuilder().setKey(key).setLease(id).setIgnoreValue(true).build()))
			.build();
	}

	private CompletableFuture<LockResponse> entered(ByteString key, TxnResponse entered) {
		long own = entered.getSucceeded() ? entered.getHeader().getRevision()
				: entered.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
		KeyValue oldest = entered.getResponses(1).getResponseRange().getKvs(0);
		QueuePosition position = new QueuePosition(this.prefix, key, own, entered.getHeader().getRevision());
		CompletableFuture<ResponseHeader> turn = (oldest.getCreateRevision() == own)
				? CompletableFuture.completedFuture(entered.getHeader()) : await(position, "mutex: session is expired");
		return finish(position, turn, true)
			.thenApply((header) -> LockResponse.newBuilder().setHeader(header).setKey(key).build());
	}

}
