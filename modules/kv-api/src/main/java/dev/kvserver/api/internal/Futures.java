package dev.kvserver.api.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import io.grpc.Context;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Waits for the futures of calls, and examines their failures. */
public final class Futures {

	private Futures() {
	}

	/** Blocks until a future with a timeout is done. */
	public static <T> T await(CompletableFuture<T> future) {
		if (!future.isDone()) {
			BlockingCall.beforeWait();
		}
		try {
			return future.get();
		}
		catch (InterruptedException ex) {
			future.cancel(true);
			throw KvException.interrupted(ex);
		}
		catch (ExecutionException ex) {
			throw unwrap(ex);
		}
	}

	/** Passes the outcome of a future to a receiver, which must not fail. */
	@SuppressWarnings("FutureReturnValueIgnored") // the receiver handles both outcomes
	public static <T> void onDone(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> receiver) {
		future.whenComplete(receiver);
	}

	/**
	 * Sends a request outside of the caller's gRPC context. The caller may be a gRPC
	 * service whose own call was cancelled, which would cancel this request as well. The
	 * response is not processed by the thread of a {@link BlockingCall} either.
	 */
	public static <T> T detached(Supplier<T> request) {
		Context previous = Context.ROOT.attach();
		try {
			return BlockingCall.outside(request);
		}
		finally {
			Context.ROOT.detach(previous);
		}
	}

	/** Completes a future with a failure if there is one, and otherwise with a value. */
	public static <T> void complete(CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
		if (failure != null) {
			future.completeExceptionally(failure);
		}
		else {
			future.complete(value);
		}
	}

	/** Removes the wrappers that futures add. */
	public static RuntimeException unwrap(Throwable failure) {
		Throwable cause = failure;
		while ((cause instanceof CompletionException || cause instanceof ExecutionException)
				&& cause.getCause() != null) {
			cause = cause.getCause();
		}
		return (cause instanceof RuntimeException unchecked) ? unchecked
				: new KvException(Status.Code.UNKNOWN, cause.toString(), cause);
	}

	/** Continues with another call if one fails with an error of etcd. */
	public static <T> CompletableFuture<T> recover(CompletableFuture<T> call, EtcdError error,
			Supplier<CompletableFuture<T>> next) {
		return call.exceptionallyCompose(
				(failure) -> failedWith(failure, error) ? next.get() : CompletableFuture.failedFuture(failure));
	}

	/** Whether a call or its future has failed with an error of etcd. */
	public static boolean failedWith(Throwable failure, EtcdError error) {
		return unwrap(failure) instanceof EtcdException etcd && etcd.error() == error;
	}

}
