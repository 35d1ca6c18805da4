package dev.kvserver.api.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Runs an asynchronous operation for a caller that blocks. With an embedded store, the
 * waiting thread processes the response and enforces the timeout, which saves a thread
 * switch and a timer.
 * <p>
 * The waiting thread accepts a task only while it is idle. At any other time, the task
 * goes to the usual executor. An operation may therefore block, and may continue after
 * its caller was interrupted. Requests that other callers share must be
 * {@link Futures#detached detached}, or their dependent stages would run on the waiting
 * thread. Application code must be run through {@link #outside}, because that code may
 * block. A blocked thread does not enforce the timeout, unless it is blocked in
 * {@link Futures#await}.
 */
public final class BlockingCall {

	/** The call whose operation the current thread is starting. */
	private static final ScopedValue<@Nullable BlockingCall> STARTING = ScopedValue.newInstance();

	@SuppressWarnings("UnnecessaryLambda") // a value that wakes the thread
	private static final Runnable NO_TASK = () -> {
	};

	/**
	 * Hands the next task to the waiting thread. This future is incomplete only while
	 * that thread is idle.
	 */
	private volatile CompletableFuture<Runnable> nextTask = CompletableFuture.completedFuture(NO_TASK);

	/**
	 * The future whose timeout the waiting thread enforces. No timer has been started for
	 * this future yet.
	 */
	private @Nullable CompletableFuture<?> limited;

	private long deadlineNanos;

	private BlockingCall() {
	}

	/** Starts an operation, and waits for its result as {@link Futures#await} does. */
	public static <T extends @Nullable Object> T run(Supplier<CompletableFuture<T>> operation) {
		return Futures.await(drive(operation));
	}

	/**
	 * Starts an operation, and returns its future once the future is done or the thread
	 * is interrupted. The caller decides what an interrupt means.
	 */
	public static <T extends @Nullable Object> CompletableFuture<T> drive(Supplier<CompletableFuture<T>> operation) {
		BlockingCall call = new BlockingCall();
		try {
			CompletableFuture<T> result = startFor(call, operation);
			if (!result.isDone()) {
				beforeWait();
				// Run the tasks outside any enclosing BlockingCall, which could not
				// enforce timeouts for the requests that the tasks send.
				outside(() -> {
					call.runTasksUntil(result);
					return true;
				});
			}
			return result;
		}
		finally {
			call.startTimer();
		}
	}

	/**
	 * Runs part of an operation outside the current blocking call. The caller does not
	 * wait for the requests that this part sends.
	 */
	public static <T> T outside(Supplier<T> part) {
		return startFor(null, part);
	}

	private static <T> T startFor(@Nullable BlockingCall call, Supplier<T> operation) {
		return ScopedValue.where(STARTING, call).call(operation::get);
	}

	private static @Nullable BlockingCall starting() {
		return STARTING.isBound() ? STARTING.get() : null;
	}

	/**
	 * Returns the executor that should process the response to the request that the
	 * current thread is about to send.
	 */
	public static Executor executor(Executor usual) {
		BlockingCall call = starting();
		return (call == null) ? usual : (task) -> {
			if (!call.nextTask.complete(task)) {
				usual.execute(task);
			}
		};
	}

	/** Has the effect of {@link CompletableFuture#orTimeout}. */
	public static void orTimeout(CompletableFuture<?> future, long nanos) {
		BlockingCall call = starting();
		if (call != null && call.limited == null) {
			call.limited = future;
			call.deadlineNanos = System.nanoTime() + nanos;
		}
		else {
			var unused = future.orTimeout(nanos, TimeUnit.NANOSECONDS);
		}
	}

	/**
	 * Starts the timeout timer of an operation that is about to block, since a blocked
	 * thread cannot enforce the timeout itself.
	 */
	static void beforeWait() {
		BlockingCall call = starting();
		if (call != null) {
			call.startTimer();
		}
	}

	private void runTasksUntil(CompletableFuture<?> result) {
		Futures.onDone(result, (value, failure) -> this.nextTask.complete(NO_TASK));
		while (!result.isDone() && !Thread.currentThread().isInterrupted()) {
			CompletableFuture<Runnable> task = new CompletableFuture<>();
			this.nextTask = task;
			// Check again: if the result has just arrived, its callback may have
			// completed the previous nextTask future instead of the new one.
			if (!result.isDone()) {
				waitFor(task);
			}
			task.complete(NO_TASK);
			task.join().run();
		}
	}

	private void waitFor(CompletableFuture<Runnable> task) {
		try {
			if (this.limited != null) {
				task.get(this.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
			}
			else {
				task.get();
			}
		}
		catch (TimeoutException ex) {
			startTimer();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Starts the timeout timer, unless the future is already done. */
	private void startTimer() {
		if (this.limited != null) {
			var unused = this.limited.orTimeout(this.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
			this.limited = null;
		}
	}

}
