package dev.kvserver.backup.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.backup.BackupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that repeats a task. A failure is logged and reported as a problem, and the
 * task is retried with exponential backoff. Failures never propagate to the server.
 */
final class BackupLoop {

	private static final Logger logger = LoggerFactory.getLogger(BackupLoop.class);

	private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

	private final String failurePrefix;

	private final Task task;

	private final long tickNanos;

	private final long maxPauseNanos;

	private final Thread thread;

	private final Semaphore wakeUps = new Semaphore(0);

	private final AtomicReference<@Nullable Request> request = new AtomicReference<>();

	private volatile boolean closed;

	private volatile String problem = "";

	private final AtomicLong failures = new AtomicLong();

	private long loggedNanos;

	BackupLoop(String name, String failurePrefix, Duration tick, Duration maxPause, Task task) {
		this.failurePrefix = failurePrefix;
		this.task = task;
		this.tickNanos = tick.toNanos();
		this.maxPauseNanos = maxPause.toNanos();
		this.thread = DaemonThreads.create(name, this::run);
	}

	void start() {
		this.thread.start();
	}

	/** Returns the failure of the last attempt, empty for none. */
	String problem() {
		return this.problem;
	}

	long failures() {
		return this.failures.get();
	}

	/**
	 * Runs other work in place of the next attempt, without the pause before it. Takes
	 * one request at a time.
	 * @return its outcome; may never complete if the loop is closed
	 */
	CompletableFuture<Boolean> runNow(Task work) {
		Request next = new Request(work, new CompletableFuture<>());
		this.request.set(next);
		this.wakeUps.release();
		return next.outcome();
	}

	private void run() {
		long pauseNanos = this.tickNanos;
		try {
			boolean last = false;
			while (!last) {
				last = this.closed;
				pauseNanos = attempt(last) ? this.tickNanos : Math.min(this.maxPauseNanos, 2 * pauseNanos);
				if (!this.closed) {
					this.wakeUps.tryAcquire(pauseNanos, TimeUnit.NANOSECONDS);
				}
				else if (Thread.interrupted()) {
					return;
				}
			}
		}
		catch (InterruptedException ex) {
			// The member is being closed.
		}
	}

	private boolean attempt(boolean last) {
		Request asked = last ? null : this.request.getAndSet(null);
		Request next = (asked != null) ? asked : new Request(this.task, new CompletableFuture<>());
		try {
			next.work().run(last, !this.problem.isEmpty());
			// The final attempt at shutdown can skip the work that failed, so it does not
			// clear the problem.
			if (!last && !this.problem.isEmpty()) {
				logger.info("This problem has ended: {}", this.problem);
				this.problem = "";
			}
			next.outcome().complete(true);
		}
		catch (CancellationException ex) {
			logger.debug("A task of the backups was cancelled", ex);
			next.fail("This member does not write to the location now");
		}
		catch (Throwable ex) {
			if (!Thread.currentThread().isInterrupted()) {
				report(ex);
			}
			next.fail(describe(ex));
			return false;
		}
		return true;
	}

	private static String describe(Throwable failure) {
		return hasUserMessage(failure) ? String.valueOf(failure.getMessage()) : Reasons.of(failure);
	}

	private static boolean hasUserMessage(Throwable failure) {
		return failure instanceof BackupException || failure instanceof UnsupportedFormatException;
	}

	private void report(Throwable failure) {
		boolean expected = hasUserMessage(failure) || failure instanceof IOException;
		String text = this.failurePrefix + describe(failure);
		if (this.problem.isEmpty() || System.nanoTime() - this.loggedNanos > LOG_NANOS) {
			this.loggedNanos = System.nanoTime();
			logger.error(text, expected ? null : failure);
		}
		this.problem = text;
		this.failures.incrementAndGet();
	}

	/**
	 * Lets the task run once more, and interrupts it if that takes longer than the grace
	 * period.
	 */
	void close(Duration grace) {
		this.closed = true;
		this.wakeUps.release();
		if (!grace.isZero()) {
			Uninterruptibles.joinUninterruptibly(this.thread, grace);
		}
		this.thread.interrupt();
		// Wait only briefly: a thread that is stuck on the location holds nothing that
		// the server needs.
		Uninterruptibles.joinUninterruptibly(this.thread, Duration.ofSeconds(1));
	}

	private record Request(Task work, CompletableFuture<Boolean> outcome) {

		void fail(String reason) {
			this.outcome.completeExceptionally(new BackupException(BackupException.Kind.UNAVAILABLE, reason, null));
		}

	}

	@FunctionalInterface
	interface Task {

		/**
		 * Does what is due.
		 * @param last whether the member is being closed
		 * @param retry whether the previous attempt failed
		 */
		void run(boolean last, boolean retry) throws IOException;

	}

}
