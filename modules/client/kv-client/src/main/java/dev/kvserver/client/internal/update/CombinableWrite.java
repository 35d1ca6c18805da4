package dev.kvserver.client.internal.update;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.spi.KvTracer;
import io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * A change that can share one transaction with the changes that wait behind it in
 * {@link KeyQueues}. Batches therefore grow with the load, and a batch never waits to be
 * filled. The transaction belongs to the trace of the first change, and each change
 * completes in its own trace.
 *
 * @param <R> the type of the result
 */
public abstract class CombinableWrite<R extends @Nullable Object> {

	private final CompletableFuture<R> future = new CompletableFuture<>();

	/** The caller's trace, if any. */
	private KvTracer.@Nullable Context trace;

	/**
	 * Applies this change, and the waiting changes that it combines with. Must not block.
	 * @return the first step. After the last step, each change has its outcome
	 */
	protected abstract Step write(KeyQueues.Turn turn);

	/** Returns the result of this change, or throws its own failure. */
	protected abstract R outcome();

	/**
	 * Whether the caller has stopped waiting, so that the change should not be sent.
	 */
	public final boolean isWithdrawn() {
		return this.future.isDone();
	}

	final CompletableFuture<R> future() {
		return this.future;
	}

	final void joinTrace(ClientTracing tracing) {
		this.trace = tracing.current();
	}

	final CompletableFuture<Boolean> start(KeyQueues.Turn turn) {
		CompletableFuture<Boolean> ended = new CompletableFuture<>();
		Step.runAsync(() -> inTrace(() -> write(turn)), (failure) -> Futures.complete(ended, true, failure));
		return ended;
	}

	/**
	 * Completes the changes outside of the current trace. The response arrives in the
	 * trace of one change, which the other changes must not join.
	 */
	static void completeAll(List<CombinableWrite<?>> writes, @Nullable Throwable requestFailure,
			ClientTracing tracing) {
		Executor untraced = (tracing.current() != null) ? Step.EXECUTOR : Runnable::run;
		untraced.execute(() -> writes.forEach((write) -> write.complete(requestFailure)));
	}

	/**
	 * Completes the caller's future with the request's failure, if any, and otherwise
	 * with the outcome of this change.
	 */
	final void complete(@Nullable Throwable requestFailure) {
		inTrace(() -> {
			try {
				return (requestFailure != null) ? this.future.completeExceptionally(Futures.unwrap(requestFailure))
						: this.future.complete(outcome());
			}
			catch (Throwable ex) {
				return this.future.completeExceptionally(ex);
			}
		});
	}

	private <T> T inTrace(Supplier<T> work) {
		return (this.trace != null) ? this.trace.run(work) : work.get();
	}

}
