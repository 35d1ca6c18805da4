package dev.kvserver.client.internal.write;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.runtime.ClientStore;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * Sends single requests with the request timeout, and never retries. Thread-safe.
 */
final class Sender {

	private final ClientStore store;

	private final RequestTimeout timeouts;

	Sender(ClientStore store, RequestTimeout timeouts) {
		this.store = store;
		this.timeouts = timeouts;
	}

	Sender background() {
		return new Sender(this.store.background(), this.timeouts);
	}

	CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return this.timeouts.withTimeout(this.store.txn(request));
	}

	/**
	 * Sends a put or a deletion without a transaction, and converts its response to a
	 * transaction response.
	 */
	CompletableFuture<TxnResponse> operation(RequestOp operation) {
		if (operation.hasRequestPut()) {
			return put(operation.getRequestPut())
				.thenApply((put) -> success(put.getHeader(), ResponseOp.newBuilder().setResponsePut(put)));
		}
		return this.timeouts.withTimeout(this.store.deleteRange(operation.getRequestDeleteRange()))
			.thenApply(
					(deleted) -> success(deleted.getHeader(), ResponseOp.newBuilder().setResponseDeleteRange(deleted)));
	}

	private static TxnResponse success(ResponseHeader header, ResponseOp.Builder response) {
		return TxnResponse.newBuilder().setHeader(header).setSucceeded(true).addResponses(response).build();
	}

	CompletableFuture<PutResponse> put(PutRequest request) {
		return this.timeouts.withTimeout(this.store.put(request));
	}

	CompletableFuture<RangeResponse> range(RangeRequest request) {
		return this.timeouts.withTimeout(this.store.range(request));
	}

	CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request) {
		return this.timeouts.withTimeout(this.store.leaseGrant(request));
	}

	CompletableFuture<LeaseRevokeResponse> revoke(long lease) {
		return this.timeouts.withTimeout(this.store.leaseRevoke(Requests.leaseRevoke(lease)));
	}

	CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long lease) {
		return this.timeouts.withTimeout(this.store.leaseTimeToLive(lease));
	}

	/** Has no timeout, since even a late response extends the lease. */
	CompletableFuture<LeaseKeepAliveResponse> renew(long lease) {
		return this.store.leaseKeepAlive(lease);
	}

}
