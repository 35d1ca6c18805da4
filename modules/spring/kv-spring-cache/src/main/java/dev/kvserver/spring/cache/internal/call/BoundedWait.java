package dev.kvserver.spring.cache.internal.call;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Blocks the caller of an asynchronous method until a lookup completes, unless the caller
 * is an event loop. If Spring gets an incomplete future, it calls the method on the
 * thread that completes it, without the caller's tenant, user and transaction. Code on an
 * event loop keeps this state in Reactor's context, which Spring preserves. Thread-safe.
 */
public final class BoundedWait {

	private final Duration limit;

	public BoundedWait(Duration limit) {
		this.limit = limit;
	}

	/**
	 * Returns the result of a lookup, or the fallback if it fails or takes too long for a
	 * caller that waits. Only an event loop can get an incomplete future.
	 */
	public <T> CompletableFuture<T> of(CompletableFuture<T> lookup, T fallback) {
		CompletableFuture<T> result = lookup.exceptionally((failure) -> fallback);
		if (result.isDone()) {
			return result;
		}
		return NonBlockingThreads.isCurrent() ? NonBlockingThreads.resumeAfter(result)
				: CompletableFuture.completedFuture(await(result, fallback));
	}

	private <T> T await(CompletableFuture<T> lookup, T fallback) {
		try {
			// Avoid orTimeout(): the caller may be the single thread on which
			// CompletableFuture runs its timeouts.
			return lookup.get(this.limit.toNanos(), TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return fallback;
		}
		catch (ExecutionException | TimeoutException ex) {
			return fallback;
		}
	}

}
