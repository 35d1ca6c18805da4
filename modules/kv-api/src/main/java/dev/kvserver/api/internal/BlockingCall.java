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
 * waiting thread processes the response and observes the timeout, which saves a thread
 * switch and a timer.
 * <p>
 * The thread only accepts a task while it is idle. At any other time, the task goes to
 * the usual executor. So an operation may block, and may outlast an interrupted caller.
 * Requests that other callers share must be {@link Futures#detached detached}, or their
 * dependent stages would run on this thread. Code of the application must run
 * {@link #outside}, since only {@link Futures#await} keeps the timeout while it blocks.
 */
public final class BlockingCall {

	/** The call whose operation the thread is starting. */
	private static final ThreadLocal<@Nullable BlockingCall> STARTING = new ThreadLocal<>();

	@SuppressWarnings("UnnecessaryLambda") // a value that wakes the thread
	private static final Runnable NO_TASK = () -> {
	};

	/** Only incomplete while the thread is idle. */
	private volatile CompletableFuture<Runnable> nextTask = CompletableFuture.completedFuture(NO_TASK);

	/** The future whose timeout has no timer yet. */
	private @Nullable CompletableFuture<?> limited;

	private long deadlineNanos;

	private BlockingCall() {
	}

	/** Starts an operation, and has the outcome of {@link Futures#await} for it. */
	public static <T extends @Nullable Object> T run(Supplier<CompletableFuture<T>> operation) {
		return Futures.await(drive(operation));
	}

	/**
	 * Starts an operation, and returns its future when that is done or the thread is
	 * interrupted. The caller decides what an interrupt means.
	 */
	public static <T extends @Nullable Object> CompletableFuture<T> drive(Supplier<CompletableFuture<T>> operation) {
		BlockingCall call = new BlockingCall();
		try {
			CompletableFuture<T> result = startFor(call, operation);
			if (!result.isDone()) {
				beforeWait();
				// An outer call cannot observe the timeouts of what the tasks send.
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

	/** Runs a part of an operation whose requests the caller does not wait for. */
	public static <T> T outside(Supplier<T> part) {
		return startFor(null, part);
	}

	private static <T> T startFor(@Nullable BlockingCall call, Supplier<T> operation) {
		BlockingCall outer = STARTING.get();
		STARTING.set(call);
		try {
			return operation.get();
		}
		finally {
			STARTING.set(outer);
		}
	}

	/** Returns the executor for the response to a request that this thread sends now. */
	public static Executor executor(Executor usual) {
		BlockingCall call = STARTING.get();
		return (call == null) ? usual : (task) -> {
			if (!call.nextTask.complete(task)) {
				usual.execute(task);
			}
		};
	}

	/** Has the effect of {@link CompletableFuture#orTimeout}. */
	public static void orTimeout(CompletableFuture<?> future, long nanos) {
		BlockingCall call = STARTING.get();
		if (call != null && call.limited == null) {
			call.limited = future;
			call.deadlineNanos = System.nanoTime() + nanos;
		}
		else {
			var unused = future.orTimeout(nanos, TimeUnit.NANOSECONDS);
		}
	}

	/** Sets the timer of an operation that blocks, since its thread cannot observe it. */
	static void beforeWait() {
		BlockingCall call = STARTING.get();
		if (call != null) {
			call.startTimer();
		}
	}

	private void runTasksUntil(CompletableFuture<?> result) {
		Futures.onDone(result, (value, failure) -> this.nextTask.complete(NO_TASK));
		while (!result.isDone() && !Thread.currentThread().isInterrupted()) {
			CompletableFuture<Runnable> task = new CompletableFuture<>();
			this.nextTask = task;
			// The result may have completed the previous future.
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

	/** Has no effect on a future that is done. */
	private void startTimer() {
		if (this.limited != null) {
			var unused = this.limited.orTimeout(this.deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
			this.limited = null;
		}
	}

}
