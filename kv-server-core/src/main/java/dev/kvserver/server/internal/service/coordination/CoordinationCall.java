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
	 * Starts the call, which completes asynchronously. Called by the thread of the
	 * handler.
	 */
	final CompletableFuture<T> start(StreamObserver<T> observer) {
		((ServerCallStreamObserver<T>) observer).setOnCancelHandler(this::cancel);
		CompletableFuture<T> outcome = run();
		CoordinationStatuses.respond(outcome, observer);
		return outcome;
	}

	abstract CompletableFuture<T> run();

	/** Whether a call that fails leaves the queue, as one that is cancelled does. */
	abstract boolean leavesOnFailure();

	/**
	 * Returns the given lease, or grants a new one. As in etcd, that is not renewed, so
	 * clients that may have to wait for longer must use their own lease.
	 */
	static CompletableFuture<Long> session(KvStore store, long lease) {
		if (lease != 0) {
			return CompletableFuture.completedFuture(lease);
		}
		LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(SESSION_TTL_SECONDS).build();
		return store.leaseGrant(grant).thenApply((granted) -> granted.getID());
	}

	/** Leaves the values out, which can be large and would have to wait for memory. */
	static RangeRequest keysOnly(RangeRequest request) {
		return request.toBuilder().setKeysOnly(true).build();
	}

	/**
	 * Waits to be first in the queue, unless the call is cancelled or drained.
	 * @param lostMessage the error if the key was deleted meanwhile, as by the end of its
	 * lease
	 */
	final CompletableFuture<ResponseHeader> await(QueuePosition position, String lostMessage) {
		PredecessorWait waiting = new PredecessorWait(this.store::txn, this.store::watch, position.prefix(),
				position.key(), position.createRevision(), 1);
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
	 * Returns the outcome of a wait, after leaving the queue if that is needed. A call
	 * that has tried to leave always fails, since its client may still listen.
	 */
	final CompletableFuture<ResponseHeader> finish(QueuePosition position, CompletableFuture<ResponseHeader> outcome) {
		CompletableFuture<ResponseHeader> result = new CompletableFuture<>();
		Futures.onDone(outcome, (header, failure) -> {
			if (this.cancelled || (failure != null && leavesOnFailure())) {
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
