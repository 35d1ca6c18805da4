package dev.kvserver.client.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * Repeats a write of a lock or an election that a full store has refused, and then asks
 * for the server's reserve. etcd has none, and refuses it again.
 */
public final class Reserve {

	private Reserve() {
	}

	public static CompletableFuture<TxnResponse> txn(TxnRequest request,
			Function<TxnRequest, CompletableFuture<TxnResponse>> send) {
		return Futures.recover(send.apply(request), EtcdError.NO_SPACE,
				() -> send.apply(request.toBuilder().setWantsReserve(true).build()));
	}

	public static CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request,
			Function<LeaseGrantRequest, CompletableFuture<LeaseGrantResponse>> send) {
		return Futures.recover(send.apply(request), EtcdError.NO_SPACE,
				() -> send.apply(request.toBuilder().setWantsReserve(true).build()));
	}

}
