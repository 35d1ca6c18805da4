package dev.kvserver.server.internal.store.mvcc;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs long jobs of the store on other threads. A job reads a view and stops early when
 * the store is closed. {@link #close()} waits for running jobs, since they read the
 * storage, which is closed next.
 */
final class BackgroundJobs implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(BackgroundJobs.class);

	private final Executor executor;

	/** The jobs that are running; also the lock of this class. */
	private final Set<Job> running = new HashSet<>();

	private volatile boolean closed;

	BackgroundJobs(Executor executor) {
		this.executor = executor;
	}

	/**
	 * Starts a job, on the calling thread if the executor runs tasks there.
	 * @param job the job
	 * @param whenNotRun run instead if the executor rejects the job or the store is
	 * closed
	 */
	void start(Job job, Runnable whenNotRun) {
		try {
			this.executor.execute(() -> run(job, whenNotRun));
		}
		catch (RejectedExecutionException ex) {
			logger.warn("A background job of the store was rejected", ex);
			whenNotRun.run();
		}
	}

	private void run(Job job, Runnable whenNotRun) {
		if (!begin(job)) {
			whenNotRun.run();
			return;
		}
		try {
			job.run(() -> this.closed);
		}
		catch (RuntimeException ex) {
			logger.error("A background job of the store has failed", ex);
		}
		finally {
			end(job);
		}
	}

	private boolean begin(Job job) {
		synchronized (this.running) {
			return !this.closed && this.running.add(job);
		}
	}

	private void end(Job job) {
		synchronized (this.running) {
			this.running.remove(job);
			this.running.notifyAll();
		}
	}

	/** Stops the jobs and waits until they have ended. */
	@Override
	public void close() {
		this.closed = true;
		boolean interrupted = false;
		synchronized (this.running) {
			while (!this.running.isEmpty()) {
				try {
					this.running.wait();
				}
				catch (InterruptedException ex) {
					interrupted = true;
				}
			}
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	/** A job that may take long. */
	@FunctionalInterface
	interface Job {

		/**
		 * Runs the job.
		 * @param stopped checked from time to time; {@code true} if the job should stop
		 * early
		 */
		void run(BooleanSupplier stopped);

	}

}
