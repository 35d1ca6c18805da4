package dev.kvserver.client.queue;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.session.OwnedKey;
import org.jspecify.annotations.Nullable;

/**
 * A thread that takes an item from a {@link KvQueue}, from its call to the end of its
 * claim. Other threads wake it up or stop it.
 */
final class QueueConsumer {

	private final ClientScheduler scheduler;

	private final Thread thread = Thread.currentThread();

	private final Semaphore signals = new Semaphore(0);

	/** Whether the time to wait is above 0. Only used by the thread itself. */
	private boolean waits = true;

	private volatile boolean expired;

	/** The deadline of requests by the system clock, set when the wait time elapses. */
	private volatile long deadlineNanos;

	private volatile boolean stopped;

	private volatile @Nullable RuntimeException failure;

	private volatile @Nullable OwnedKey ownership;

	private volatile Runnable putBack = () -> {
	};

	/** Done when the ownership has ended, and the server has responded to its release. */
	private volatile CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

	QueueConsumer(ClientScheduler scheduler) {
		this.scheduler = scheduler;
	}

	/** Blocks until the next signal, unless there was one since the last call. */
	void awaitSignal() throws InterruptedException {
		this.signals.acquire();
		this.signals.drainPermits();
	}

	void wake() {
		this.signals.release();
	}

	/** Limits the time to wait, which may be 0 or less. Returns how to cancel that. */
	Runnable expireIn(Duration wait) {
		this.waits = !wait.isNegative() && !wait.isZero();
		if (!this.waits) {
			expire();
			return () -> {
			};
		}
		return this.scheduler.timer().schedule(this::expire, wait);
	}

	private void expire() {
		this.deadlineNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(this.scheduler.requestTimeout());
		this.expired = true;
		wake();
	}

	/**
	 * How long the next step may take. All steps after the time to wait share one request
	 * timeout.
	 */
	long remainingNanos() {
		return this.expired ? this.deadlineNanos - System.nanoTime() : Long.MAX_VALUE;
	}

	/** Waits for a future that has a timeout of its own, but not past the deadline. */
	<T> T await(CompletableFuture<T> response) throws InterruptedException {
		try {
			return response.get(remainingNanos(), TimeUnit.NANOSECONDS);
		}
		catch (TimeoutException ex) {
			throw new KvTimeoutException("No response in time for a worker of a queue");
		}
		catch (ExecutionException ex) {
			throw Futures.unwrap(ex);
		}
	}

	/** Waits until other claims are released, at most for a positive wait time. */
	void awaitEnd(CompletableFuture<?> others) throws InterruptedException {
		if (others.isDone() || !this.waits) {
			await(others);
			return;
		}
		Futures.onDone(others, (nothing, never) -> wake());
		while (!others.isDone() && !this.expired) {
			awaitSignal();
		}
	}

	boolean isExpired() {
		return this.expired;
	}

	void fail(RuntimeException cause) {
		this.failure = cause;
		wake();
	}

	/** Throws if the thread has to give up. */
	void check() {
		RuntimeException cause = this.failure;
		if (this.stopped) {
			throw new CancellationException("The wait for an item was cancelled");
		}
		if (this.scheduler.isClosed()) {
			throw new IllegalStateException("The client is closed");
		}
		if (cause != null) {
			throw cause;
		}
	}

	/**
	 * Remembers a claim, and how to return its item after a stop. Call {@link #check()}
	 * afterwards.
	 */
	void claimed(OwnedKey claim, CompletableFuture<Void> end, Runnable putBack) {
		this.putBack = putBack;
		this.ended = end;
		this.ownership = claim;
	}

	CompletableFuture<Void> ended() {
		return this.ended;
	}

	/** Whether the current thread is this one, and still holds its claim. */
	boolean isWorkingOnCurrentThread() {
		OwnedKey claim = this.ownership;
		return this.thread == Thread.currentThread() && claim != null && claim.isHeld();
	}

	/** Whether this holds a claim of a queue other than the given one. */
	boolean holdsClaimOfOtherQueue(String queue) {
		OwnedKey claim = this.ownership;
		return claim != null && claim.isHeld() && !claim.name().equals(queue);
	}

	/** Whether the claim was closed, or acknowledged. */
	boolean isReleasing() {
		OwnedKey claim = this.ownership;
		return claim != null && claim.isClosed();
	}

	/** Ends the claim without returning its item. Completes like {@link #stop()}. */
	CompletableFuture<?> revokeClaim() {
		OwnedKey claim = this.ownership;
		return (claim != null) ? claim.revoke() : CompletableFuture.completedFuture(null);
	}

	/** Ends the wait, but keeps a claim. */
	void cancel() {
		this.stopped = true;
		wake();
	}

	/** Ends the wait or the claim. Completes when the actions of the worker have run. */
	CompletableFuture<?> stop() {
		cancel();
		OwnedKey claim = this.ownership;
		if (claim == null) {
			return CompletableFuture.completedFuture(null);
		}
		if (claim.isHeld()) {
			// It runs after the actions of the worker, and before the lease is revoked.
			claim.onLost(this.putBack);
		}
		return claim.revoke();
	}

}
