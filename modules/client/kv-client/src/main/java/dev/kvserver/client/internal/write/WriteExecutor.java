package dev.kvserver.client.internal.write;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.runtime.ClientStore;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * Takes each {@link Write} of a client through the same steps: its budget admits it, it
 * gets the leases for its deadlines, it is sent, and it is recovered if its response is
 * lost. Like etcd's {@code client/v3/retry.go}, this is the one place that decides what
 * is sent again.
 */
public final class WriteExecutor implements StoreWriter {

	private final Sender sender;

	private final Failovers failovers;

	private final ExpiringLeases expiring;

	private final Fences fences;

	public WriteExecutor(ClientStore store, RequestTimeout timeouts, Clock clock) {
		this.sender = new Sender(store, timeouts);
		this.failovers = new Failovers(timeouts, store.external());
		this.expiring = new ExpiringLeases((request) -> background().grant(request, false), clock);
		this.fences = new Fences(this.sender.background(), this.expiring, clock);
	}

	private WriteExecutor(WriteExecutor shared, Sender sender) {
		this.sender = sender;
		this.failovers = shared.failovers;
		this.expiring = shared.expiring;
		this.fences = shared.fences;
	}

	@Override
	public CompletableFuture<TxnResponse> submit(Write write) {
		return admit(write, () -> send(write, leasesOf(write)));
	}

	@Override
	public TxnResponse execute(Write write) {
		ExpiringLeases.Taken leases = leasesOf(write);
		// Wait for the leases here, so that the calling thread sends the first attempt,
		// with its trace and its gRPC context.
		Futures.await(leases.granted());
		return BlockingCall.run(() -> admit(write, () -> send(write, leases)));
	}

	@Override
	public WriteExecutor background() {
		return new WriteExecutor(this, this.sender.background());
	}

	private static CompletableFuture<TxnResponse> admit(Write write, Supplier<CompletableFuture<TxnResponse>> send) {
		Budget budget = write.budget();
		return (budget != null) ? budget.write(write.cost(), write.budgetDeadlineNanos(), send) : send.get();
	}

	private ExpiringLeases.Taken leasesOf(Write write) {
		return this.expiring.take(write.transaction().deadlines(), write.cost().bytes());
	}

	private CompletableFuture<TxnResponse> send(Write write, ExpiringLeases.Taken leases) {
		return leases.use((ids) -> {
			TxnRequest request = write.request(ids);
			CompletableFuture<TxnResponse> response = deliver(write, request);
			return write.usesReserve()
					? ifFull(response, () -> deliver(write, request.toBuilder().setWantsReserve(true).build()))
					: response;
		});
	}

	private CompletableFuture<TxnResponse> deliver(Write write, TxnRequest request) {
		return switch (write.delivery()) {
			case IDEMPOTENT -> repeat(() -> sendOnce(request));
			case AT_MOST_ONCE ->
				new AtMostOnceWrite(this.sender, this.fences, this.failovers.begin(), request, write.evidence()).send();
			case REVOCABLE -> this.failovers.untilFailover(sendOnce(request));
			case UNRECOVERABLE -> sendOnce(request);
		};
	}

	/**
	 * Sends a single put or deletion without a transaction around it. A transaction would
	 * reduce the maximum value size, and a full etcd before 3.6 can reject any
	 * transaction.
	 */
	private CompletableFuture<TxnResponse> sendOnce(TxnRequest request) {
		if (request.getCompareCount() == 0 && request.getSuccessCount() == 1 && request.getFailureCount() == 0
				&& !request.getWantsReserve()) {
			RequestOp operation = request.getSuccess(0);
			if (operation.hasRequestPut() || operation.hasRequestDeleteRange()) {
				return this.sender.operation(operation);
			}
		}
		return this.sender.txn(request);
	}

	/**
	 * Grants a lease. Retrying is safe: if a response is lost, the extra lease has no
	 * keys, and expires.
	 */
	CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request, boolean usesReserve) {
		CompletableFuture<LeaseGrantResponse> response = repeat(() -> this.sender.grant(request));
		return usesReserve ? ifFull(response, () -> grant(request.toBuilder().setWantsReserve(true).build(), false))
				: response;
	}

	/** Revoking is idempotent, so it also succeeds if the lease does not exist. */
	CompletableFuture<LeaseRevokeResponse> revoke(long lease) {
		return Futures.recover(repeat(() -> this.sender.revoke(lease)), EtcdError.LEASE_NOT_FOUND,
				() -> CompletableFuture.completedFuture(LeaseRevokeResponse.getDefaultInstance()));
	}

	/** For the requests about leases that need no recovery. */
	Sender sender() {
		return this.sender;
	}

	private <T> CompletableFuture<T> repeat(Supplier<CompletableFuture<T>> request) {
		return this.failovers.begin().repeat(request);
	}

	/**
	 * Retries a request with the store's reserve if the store is full. etcd has no
	 * reserve, and rejects the second request as well.
	 */
	private static <T> CompletableFuture<T> ifFull(CompletableFuture<T> response,
			Supplier<CompletableFuture<T>> fromReserve) {
		return Futures.recover(response, EtcdError.NO_SPACE, fromReserve);
	}

}
