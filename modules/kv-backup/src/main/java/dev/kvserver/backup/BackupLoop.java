package dev.kvserver.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import com.google.common.util.concurrent.Uninterruptibles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that repeats a task. A failure is logged and reported as a problem, and the
 * task is tried again after a pause that doubles. Nothing reaches the server.
 */
final class BackupLoop {

	private static final Logger logger = LoggerFactory.getLogger(BackupLoop.class);

	private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

	private final String failurePrefix;

	private final Task task;

	private final long tickNanos;

	private final long pauseMaxNanos;

	private final Thread thread;

	private final CountDownLatch closed = new CountDownLatch(1);

	private volatile String problem = "";

	private final AtomicLong failures = new AtomicLong();

	private long loggedNanos;

	BackupLoop(String name, String failurePrefix, Duration tick, Duration pauseMax, Task task) {
		this.failurePrefix = failurePrefix;
		this.task = task;
		this.tickNanos = tick.toNanos();
		this.pauseMaxNanos = pauseMax.toNanos();
		this.thread = new Thread(this::run, name);
		this.thread.setDaemon(true);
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

	private void run() {
		long pauseNanos = this.tickNanos;
		try {
			boolean last = false;
			while (!last) {
				last = this.closed.getCount() == 0;
				pauseNanos = attempt(last) ? this.tickNanos : Math.min(this.pauseMaxNanos, 2 * pauseNanos);
				this.closed.await(pauseNanos, TimeUnit.NANOSECONDS);
			}
		}
		catch (InterruptedException ex) {
			// The member is being closed.
		}
	}

	private boolean attempt(boolean last) {
		try {
			this.task.run(last, !this.problem.isEmpty());
			if (!this.problem.isEmpty()) {
				logger.info("This problem has ended: {}", this.problem);
				this.problem = "";
			}
		}
		catch (CancellationException ex) {
			logger.debug("A task of the backups was cancelled", ex);
		}
		catch (Throwable ex) {
			if (!Thread.currentThread().isInterrupted()) {
				report(ex);
			}
			return false;
		}
		return true;
	}

	private void report(Throwable failure) {
		boolean expected = failure instanceof BackupException || failure instanceof IOException;
		String text = this.failurePrefix + ((failure instanceof BackupException) ? failure.getMessage() : failure);
		if (this.problem.isEmpty() || System.nanoTime() - this.loggedNanos > LOG_NANOS) {
			this.loggedNanos = System.nanoTime();
			logger.error(text, expected ? null : failure);
		}
		this.problem = text;
		this.failures.incrementAndGet();
	}

	/**
	 * Lets the task run once more, and interrupts it if that takes longer than the grace.
	 */
	void close(Duration grace) {
		this.closed.countDown();
		if (!grace.isZero()) {
			Uninterruptibles.joinUninterruptibly(this.thread, grace);
		}
		this.thread.interrupt();
		// A thread that hangs at the location holds nothing that the server needs.
		Uninterruptibles.joinUninterruptibly(this.thread, Duration.ofSeconds(1));
	}

	/** The work of a thread. */
	@FunctionalInterface
	interface Task {

		/**
		 * Does what is due.
		 * @param last whether the member is being closed
		 * @param retry whether the last attempt has failed
		 */
		void run(boolean last, boolean retry) throws IOException;

	}

}
