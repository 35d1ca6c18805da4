package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Lets the caller of an asynchronous method wait for a lookup, unless it is an event
 * loop. If Spring gets an incomplete future, it calls the method on the thread that
 * completes it, without the caller's tenant, user and transaction. Code on an event loop
 * has those in Reactor's context, which Spring keeps. Thread-safe.
 */
final class BoundedWait {

	private final Duration limit;

	BoundedWait(Duration limit) {
		this.limit = limit;
	}

	/**
	 * Returns the result of a lookup, or the fallback if it fails or takes too long for a
	 * caller that waits. Only an event loop can get an incomplete future.
	 */
	<T> CompletableFuture<T> of(CompletableFuture<T> lookup, T fallback) {
		CompletableFuture<T> result = lookup.exceptionally((failure) -> fallback);
		if (result.isDone()) {
			return result;
		}
		return NonBlockingThreads.isCurrent() ? NonBlockingThreads.resumeAfter(result)
				: CompletableFuture.completedFuture(await(result, fallback));
	}

	private <T> T await(CompletableFuture<T> lookup, T fallback) {
		try {
			// This can be the only thread that times out futures, so it cannot use that.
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
