package dev.kvserver.client.internal.call;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;

/** Applies the request timeout to futures, and waits for them. */
public final class RequestTimeout {

	public static final Duration DEFAULT = Duration.ofSeconds(5);

	private final Duration timeout;

	private final boolean bounded;

	private final CompletableFuture<Boolean> start;

	/**
	 * Creates the timeout for a store.
	 * @param timeout the request timeout
	 * @param bounded whether the store applies the timeout itself
	 */
	public RequestTimeout(Duration timeout, boolean bounded) {
		this(timeout, bounded, CompletableFuture.completedFuture(true));
	}

	/**
	 * Creates the timeout for a store that holds requests back until {@code start}
	 * completes.
	 */
	public RequestTimeout(Duration timeout, boolean bounded, CompletableFuture<Boolean> start) {
		this.timeout = timeout;
		this.bounded = bounded;
		this.start = start;
	}

	/**
	 * Returns the future that must complete before any timeout begins. It never fails.
	 */
	public CompletableFuture<Boolean> start() {
		return this.start;
	}

	public Duration timeout() {
		return this.timeout;
	}

	/** Fails the future if it is not done in time. */
	public <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future) {
		if (this.bounded || future.isDone()) {
			return future;
		}
		CompletableFuture<T> limited = future.copy();
		if (this.start.isDone()) {
			limit(limited);
		}
		else {
			Futures.onDone(this.start, (started, failure) -> limit(limited));
		}
		CompletableFuture<T> outcome = limited.exceptionallyCompose((failure) -> (failure instanceof TimeoutException)
				? expiredLater() : CompletableFuture.failedFuture(Futures.unwrap(failure)));
		if (!(future instanceof TracedFuture)) {
			return outcome;
		}
		// Propagate a timeout to the traced future, so that its span ends.
		Futures.onDone(outcome, (response, failure) -> {
			if (failure != null && !future.isDone()) {
				future.completeExceptionally(failure);
			}
		});
		return future;
	}

	private void limit(CompletableFuture<?> future) {
		BlockingCall.orTimeout(future, TimeUnit.NANOSECONDS.convert(this.timeout));
	}

	/**
	 * Fails on another thread, since dependent stages must not block the JDK's single
	 * timeout thread.
	 */
	private <T> CompletableFuture<T> expiredLater() {
		return CompletableFuture.supplyAsync(() -> {
			throw new KvTimeoutException("No response within " + this.timeout.toMillis() + " ms");
		}, DaemonThreads.ASYNC);
	}

}
