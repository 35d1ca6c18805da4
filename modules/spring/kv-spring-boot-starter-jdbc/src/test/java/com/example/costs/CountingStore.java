package com.example.costs;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.MethodDescriptor;

/**
 * Records the calls that make the store ask its database: writes and linearizable reads.
 * Lease renewals and the measurements of budgets are left out, since they depend on time.
 * The store's polls and heartbeats do not pass through here.
 */
final class CountingStore extends ForwardingKvStore {

	private final Queue<Cost.Call> calls = new ConcurrentLinkedQueue<>();

	private final KvStore store;

	private final Activity activity;

	CountingStore(KvStore store, Activity activity) {
		this.store = store;
		this.activity = activity;
	}

	/** Returns the calls since the last use of this method. */
	Cost take() {
		List<Cost.Call> taken = new ArrayList<>();
		for (Cost.Call call = this.calls.poll(); call != null; call = this.calls.poll()) {
			taken.add(call);
		}
		return new Cost(taken);
	}

	@Override
	public boolean isEmbedded() {
		return this.store instanceof ForwardingKvStore forwarding && forwarding.isEmbedded();
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.store.watch(request, listener);
	}

	/** The call is in progress until the stages that depend on it have run. */
	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		if (!isLocal(request) && !isPeriodic(request)) {
			this.calls.add(new Cost.Call(method.getFullMethodName(), request, writes(request)));
		}
		CompletableFuture<T> result = new CompletableFuture<>();
		this.activity.begin();
		Futures.onDone(send.apply(this.store),
				(response, failure) -> this.activity.endAfter(() -> Futures.complete(result, response, failure)));
		return result;
	}

	private static boolean isPeriodic(Message request) {
		return request instanceof LeaseKeepAliveRequest
				|| (request instanceof RangeRequest range && range.getReportSpace());
	}

	private static boolean isLocal(Message request) {
		return switch (request) {
			case RangeRequest range -> range.getSerializable();
			case TxnRequest txn -> operations(txn).allMatch((op) -> op.getRequestRange().getSerializable());
			default -> false;
		};
	}

	private static boolean writes(Message request) {
		return switch (request) {
			case RangeRequest range -> range.getReceiptOf() != 0;
			case LeaseTimeToLiveRequest _ -> false;
			case TxnRequest txn -> !operations(txn).allMatch(RequestOp::hasRequestRange);
			default -> true;
		};
	}

	private static Stream<RequestOp> operations(TxnRequest txn) {
		return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
	}

}
