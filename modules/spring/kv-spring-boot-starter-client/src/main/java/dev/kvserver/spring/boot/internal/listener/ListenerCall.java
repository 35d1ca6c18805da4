package dev.kvserver.spring.boot.internal.listener;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * A running call of a listener method. Created on the thread that makes the call.
 * Thread-safe.
 */
final class ListenerCall {

	private final Thread thread = Thread.currentThread();

	private final CompletableFuture<Void> work = new CompletableFuture<>();

	private final CompletableFuture<Void> abandoned = new CompletableFuture<>();

	/** Completed when the thread leaves the call, while holding this object's lock. */
	private final CompletableFuture<Void> left = new CompletableFuture<>();

	/** Guarded by this. */
	private boolean interrupted;

	/** Only used by the thread of the call. */
	private boolean begun;

	/** Records that the method is called, and returns its {@link #work()}. */
	CompletableFuture<Void> begin() {
		this.begun = true;
		return this.work;
	}

	/** Completed with the outcome of the method and of its asynchronous result. */
	CompletableFuture<Void> work() {
		return this.work;
	}

	/** Done when a subscription to the result should be cancelled. */
	CompletableFuture<Void> abandoned() {
		return this.abandoned;
	}

	/** Done when no code of the listener runs any more, as far as that can be known. */
	CompletableFuture<Void> ended() {
		return CompletableFuture.allOf(this.work.exceptionally((failure) -> null), this.left);
	}

	/**
	 * Whether the current thread is inside this call, for example because the listener is
	 * closing its own context.
	 */
	boolean runsHere() {
		return this.thread == Thread.currentThread() && !this.left.isDone();
	}

	/** Interrupts the call, since the application is stopping. */
	void interrupt() {
		synchronized (this) {
			if (this.interrupted || this.work.isDone() || this.left.isDone()) {
				return;
			}
			this.interrupted = true;
			this.thread.interrupt();
		}
		this.abandoned.complete(null);
	}

	/**
	 * Returns the failure of the call. A method that was interrupted may return normally
	 * without having done its work.
	 */
	synchronized @Nullable Throwable outcome(@Nullable Throwable failure) {
		return this.interrupted
				? new CancellationException("The call was interrupted, since the application stops").initCause(failure)
				: failure;
	}

	/** Frees the thread for other work. */
	void leave() {
		synchronized (this) {
			this.left.complete(null);
			if (this.interrupted) {
				Thread.interrupted();
			}
		}
		this.abandoned.complete(null);
		if (!this.begun) {
			this.work.complete(null);
		}
	}

}
