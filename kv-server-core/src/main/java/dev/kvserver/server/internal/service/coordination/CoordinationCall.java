package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.PredecessorWait;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.internal.service.rpc.OpenCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that may wait for other clients, and stops waiting when it is cancelled.
 *
 * @param <T> the response
 */
abstract class CoordinationCall<T> {

	private static final long SESSION_TTL_SECONDS = 60;

	private final KvStore store;

	private final OpenCalls calls;

	private volatile boolean cancelled;

	private volatile @Nullable PredecessorWait turn;

	CoordinationCall(KvStore store, OpenCalls calls) {
		this.store = store;
		this.calls = calls;
	}

	/**
	 * Starts the call, which completes asynchronously. Called on the gRPC handler's
	 * thread.
	 */
	final CompletableFuture<T> start(StreamObserver<T> observer) {
		((ServerCallStreamObserver<T>) observer).setOnCancelHandler(this::cancel);
		CompletableFuture<T> outcome = run();
		CoordinationStatuses.respond(outcome, observer);
		return outcome;
	}

	abstract CompletableFuture<T> run();

	/**
	 * Returns the given lease, or grants a new one. As in etcd, the new lease is not
	 * renewed, so clients that may have to wait longer than its time to live must use
	 * their own lease.
	 */
	static CompletableFuture<Long> session(KvStore store, long lease) {
		if (lease != 0) {
			return CompletableFuture.completedFuture(lease);
		}
		LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(SESSION_TTL_SECONDS).build();
		return store.leaseGrant(grant).thenApply((granted) -> granted.getID());
	}

	/**
	 * Omits the values from a read. Values can be large, and a large read would have to
	 * wait until memory is available for its response.
	 */
	static RangeRequest keysOnly(RangeRequest request) {
		return request.toBuilder().setKeysOnly(true).build();
	}

	/**
	 * Waits until this call is first in the queue. The wait ends early if the call is
	 * cancelled or the server stops.
	 * @param lostMessage the error message if the key is deleted during the wait, for
	 * example because its lease has expired
	 */
	final CompletableFuture<ResponseHeader> await(QueuePosition position, String lostMessage) {
		PredecessorWait waiting = new PredecessorWait(this.store::txn, this.store::watch, position.prefix(),
				position.key(), position.createRevision(), 1, null);
		this.turn = waiting;
		CompletableFuture<TxnResponse> outcome = waiting.await();
		if (this.cancelled) {
			waiting.abort(cancellation());
		}
		this.calls.add(waiting, () -> waiting.abort(EtcdError.STOPPED.exception()));
		return outcome.whenComplete((turn, failure) -> this.calls.remove(waiting)).thenApply((turn) -> {
			if (!turn.getSucceeded()) {
				throw new CoordinationException(lostMessage);
			}
			return turn.getHeader();
		});
	}

	final void cancel() {
		this.cancelled = true;
		PredecessorWait waiting = this.turn;
		if (waiting != null) {
			waiting.abort(cancellation());
		}
	}

	private static CancellationException cancellation() {
		return new CancellationException("the call was cancelled");
	}

	/**
	 * Leaves the queue if necessary, and then returns the outcome of the wait. A call
	 * that has tried to leave the queue always fails. Its client may still be listening,
	 * and must not conclude that it holds the lock or is the leader.
	 * @param leavesOnFailure whether a call that fails leaves the queue, as a cancelled
	 * call does
	 */
	final CompletableFuture<ResponseHeader> finish(QueuePosition position, CompletableFuture<ResponseHeader> outcome,
			boolean leavesOnFailure) {
		CompletableFuture<ResponseHeader> result = new CompletableFuture<>();
		Futures.onDone(outcome, (header, failure) -> {
			if (this.cancelled || (failure != null && leavesOnFailure)) {
				Throwable reason = (failure != null) ? failure : cancellation();
				Futures.onDone(position.leave(this.store), (left, ignored) -> result.completeExceptionally(reason));
			}
			else {
				Futures.complete(result, header, failure);
			}
		});
		return result;
	}

	final KvStore store() {
		return this.store;
	}

}
