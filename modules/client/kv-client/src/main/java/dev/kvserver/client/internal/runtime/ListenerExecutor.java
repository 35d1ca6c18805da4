package dev.kvserver.client.internal.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import com.google.common.util.concurrent.MoreExecutors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.KvTimer;

/**
 * Runs the tasks of listeners on an executor that may reject them, for example because
 * its queue is full. Rejected tasks are submitted again until they are accepted, so
 * watches continue and lost leases are always reported. There is at most one such task
 * for each watch and each lost lease.
 */
public final class ListenerExecutor implements Executor, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(ListenerExecutor.class);

	private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

	private final Executor executor;

	private final KvTimer timer;

	private final Duration initialBackoff;

	private final Duration maxBackoff;

	/** The earliest time of the next warning, by the timer's clock. */
	private final AtomicLong nextWarning;

	private volatile boolean closed;

	public ListenerExecutor(Executor executor, KvTimer timer, Duration initialBackoff, Duration maxBackoff) {
		this.executor = executor;
		this.timer = timer;
		this.initialBackoff = initialBackoff;
		this.maxBackoff = maxBackoff;
		this.nextWarning = new AtomicLong(timer.nanoTime());
	}

	@Override
	public void execute(Runnable task) {
		if (!submit(task)) {
			submitLater(task, new Backoff(this.initialBackoff, this.maxBackoff, this.timer.nanoTime()));
		}
	}

	/**
	 * Runs a task on the calling thread if the executor rejects it. That suits a caller
	 * that waits for the task at a shutdown, when the executor may already have
	 * terminated.
	 */
	public void executeOrRun(Runnable task) {
		try {
			this.executor.execute(task);
		}
		catch (RejectedExecutionException ex) {
			task.run();
		}
	}

	/** Creates an executor whose tasks run one after the other, also after a failure. */
	public Executor sequential() {
		return sequentialAfter(CompletableFuture.completedFuture(null));
	}

	/**
	 * Creates an executor like {@link #sequential()} that runs nothing until
	 * {@code start} completes.
	 */
	public Executor sequentialAfter(CompletableFuture<?> start) {
		Executor serial = MoreExecutors
			.newSequentialExecutor((worker) -> Futures.onDone(start, (result, failure) -> execute(worker)));
		return (task) -> serial.execute(() -> SystemTimer.runLogged(task));
	}

	private void submitLater(Runnable task, Backoff backoff) {
		this.timer.schedule(() -> {
			if (!submit(task)) {
				submitLater(task, backoff);
			}
		}, backoff.next());
	}

	/** Submits a task. Also returns {@code true} if it is not needed any more. */
	@SuppressWarnings("CatchingUnchecked") // creating a thread may fail
	private boolean submit(Runnable task) {
		if (this.closed) {
			return true;
		}
		try {
			this.executor.execute(task);
			return true;
		}
		catch (RuntimeException | Error ex) {
			warn(ex);
			return this.closed;
		}
	}

	private void warn(Throwable refusal) {
		long now = this.timer.nanoTime();
		long due = this.nextWarning.get();
		if (!this.closed && now - due >= 0 && this.nextWarning.compareAndSet(due, now + WARNING_NANOS)) {
			logger.warn("The executor of the client's listeners rejects tasks. "
					+ "They are submitted again until it accepts them: {}", refusal.toString());
		}
	}

	/** Discards all later tasks. */
	@Override
	public void close() {
		this.closed = true;
	}

}
