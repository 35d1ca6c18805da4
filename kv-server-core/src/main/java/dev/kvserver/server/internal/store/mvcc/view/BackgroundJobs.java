package dev.kvserver.server.internal.store.mvcc.view;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs long jobs of the store on other threads. A job reads a view and stops early when
 * the store is closed. {@link #close()} waits for running jobs, so that the storage is
 * not closed while they read it.
 */
public final class BackgroundJobs implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(BackgroundJobs.class);

	private final Executor executor;

	/** Each running job holds a permit. */
	private final Semaphore running = new Semaphore(Integer.MAX_VALUE);

	private volatile boolean closed;

	public BackgroundJobs(Executor executor) {
		this.executor = executor;
	}

	/**
	 * Submits a job to the executor. A direct executor runs the job on the calling
	 * thread.
	 * @param job the job
	 * @param whenNotRun called instead of the job if the executor rejects the job or the
	 * store is closed
	 */
	public void start(Job job, Runnable whenNotRun) {
		try {
			this.executor.execute(() -> run(job, whenNotRun));
		}
		catch (RejectedExecutionException ex) {
			logger.warn("A background job of the store was rejected", ex);
			whenNotRun.run();
		}
	}

	private void run(Job job, Runnable whenNotRun) {
		this.running.acquireUninterruptibly();
		try {
			if (this.closed) {
				whenNotRun.run();
			}
			else {
				job.run(() -> this.closed);
			}
		}
		catch (RuntimeException ex) {
			logger.error("A background job of the store has failed", ex);
		}
		finally {
			this.running.release();
		}
	}

	/** Stops the jobs and waits until they have ended. */
	@Override
	public void close() {
		this.closed = true;
		this.running.acquireUninterruptibly(Integer.MAX_VALUE);
		this.running.release(Integer.MAX_VALUE);
	}

	/** A job that may take long. */
	@FunctionalInterface
	public interface Job {

		/**
		 * Runs the job.
		 * @param stopped checked from time to time; {@code true} if the job should stop
		 * early
		 */
		void run(BooleanSupplier stopped);

	}

}
