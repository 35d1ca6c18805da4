package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.PredecessorWait;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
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

	/** Waits to be first in the queue, unless the call is cancelled or drained. */
	final CompletableFuture<Void> await(PredecessorWait waiting) {
		this.turn = waiting;
		CompletableFuture<Void> outcome = waiting.await();
		if (this.cancelled) {
			abort(waiting);
		}
		this.calls.add(waiting, () -> waiting.abort(EtcdError.STOPPED.exception()));
		return outcome.whenComplete((turn, failure) -> this.calls.remove(waiting));
	}

	final void cancel() {
		this.cancelled = true;
		PredecessorWait waiting = this.turn;
		if (waiting != null) {
			abort(waiting);
		}
	}

	private static void abort(PredecessorWait waiting) {
		waiting.abort(new CancellationException("the call was cancelled"));
	}

	/**
	 * Returns the outcome after a cleanup, if one is needed. Failures of the cleanup are
	 * ignored.
	 */
	static <T> CompletableFuture<T> undoing(CompletableFuture<T> outcome, Predicate<@Nullable Throwable> needed,
			Supplier<CompletableFuture<?>> undo) {
		CompletableFuture<T> result = new CompletableFuture<>();
		Futures.onDone(outcome, (value, failure) -> {
			if (needed.test(failure)) {
				Futures.onDone(undo.get(), (undone, ignored) -> Futures.complete(result, value, failure));
			}
			else {
				Futures.complete(result, value, failure);
			}
		});
		return result;
	}

	final boolean isCancelled() {
		return this.cancelled;
	}

	final KvStore store() {
		return this.store;
	}

}
