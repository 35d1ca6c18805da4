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
	 * Creates it for a store.
	 * @param timeout the request timeout
	 * @param bounded whether the store applies the timeout itself
	 */
	public RequestTimeout(Duration timeout, boolean bounded) {
		this(timeout, bounded, CompletableFuture.completedFuture(true));
	}

	/** Creates it for a store that sends no request before a start. */
	public RequestTimeout(Duration timeout, boolean bounded, CompletableFuture<Boolean> start) {
		this.timeout = timeout;
		this.bounded = bounded;
		this.start = start;
	}

	/** No timeout begins before this is done. It never fails. */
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

	/** Dependent stages must not block the JDK's only thread for timeouts. */
	private <T> CompletableFuture<T> expiredLater() {
		return CompletableFuture.supplyAsync(() -> {
			throw new KvTimeoutException("No response within " + this.timeout.toMillis() + " ms");
		}, DaemonThreads.ASYNC);
	}

}
