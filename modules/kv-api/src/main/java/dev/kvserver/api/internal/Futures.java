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

/** Utilities for waiting on futures and examining their failures. */
public final class Futures {

	private Futures() {
	}

	/** Blocks until a future is done. The future must have its own timeout. */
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

	/**
	 * Like {@link CompletableFuture#join}, which ignores interrupts, but throws an
	 * unchecked exception without its wrapper.
	 */
	public static <T extends @Nullable Object> T join(CompletableFuture<T> future) {
		try {
			return future.join();
		}
		catch (CompletionException ex) {
			throw (ex.getCause() instanceof RuntimeException cause) ? cause : ex;
		}
	}

	/** Passes the outcome of a future to a callback, which must not throw. */
	@SuppressWarnings("FutureReturnValueIgnored") // the receiver handles both outcomes
	public static <T> void onDone(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> receiver) {
		future.whenComplete(receiver);
	}

	/**
	 * Sends a request outside of the caller's gRPC context. The caller may be a gRPC
	 * service whose own call was canceled, which would cancel this request as well. The
	 * request is also detached from any {@link BlockingCall}, so the waiting thread does
	 * not process the response.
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

	/**
	 * Returns the failure that a {@link CompletionException} wraps, and any other failure
	 * as it is. Unlike {@link #unwrap}, it keeps checked exceptions and errors.
	 */
	public static Throwable cause(Throwable failure) {
		return (failure instanceof CompletionException && failure.getCause() != null) ? failure.getCause() : failure;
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

	/** Falls back to {@code next} if the call fails with the given etcd error. */
	public static <T> CompletableFuture<T> recover(CompletableFuture<T> call, EtcdError error,
			Supplier<CompletableFuture<T>> next) {
		return call.exceptionallyCompose(
				(failure) -> failedWith(failure, error) ? next.get() : CompletableFuture.failedFuture(failure));
	}

	/** Whether a call or its future has failed with the given etcd error. */
	public static boolean failedWith(Throwable failure, EtcdError error) {
		return unwrap(failure) instanceof EtcdException etcd && etcd.error() == error;
	}

}
