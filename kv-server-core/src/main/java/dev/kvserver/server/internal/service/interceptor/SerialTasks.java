package dev.kvserver.server.internal.service.interceptor;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.server.internal.support.metrics.FailureLog;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one call in their order, one at a time. Unlike with Guava's
 * sequential executor, each task names an executor, and waiting tasks can be dropped.
 * Thread-safe.
 */
final class SerialTasks {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(SerialTasks.class));

	private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

	/** Whether a thread is running the tasks, or an executor was asked to. */
	private final AtomicBoolean scheduled = new AtomicBoolean();

	/**
	 * Adds a task. If earlier tasks are still pending, the thread that runs them also
	 * runs this task.
	 * @param executor runs the task if no earlier task is pending; must not reject it
	 */
	void add(Executor executor, Runnable task) {
		this.tasks.add(task);
		if (this.scheduled.compareAndSet(false, true)) {
			try {
				executor.execute(this::runAll);
			}
			catch (OutOfMemoryError ex) {
				// The next task tries again.
				this.scheduled.set(false);
				throw ex;
			}
		}
	}

	/** Drops the tasks that have not begun. */
	void clear() {
		this.tasks.clear();
	}

	private void runAll() {
		boolean interrupted = false;
		do {
			for (Runnable task = this.tasks.poll(); task != null; task = this.tasks.poll()) {
				// Clear the interrupt flag, so that one task's interrupt does not affect
				// the next task.
				interrupted |= Thread.interrupted();
				run(task);
			}
			this.scheduled.set(false);
		}
		while (!this.tasks.isEmpty() && this.scheduled.compareAndSet(false, true));
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	private static void run(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			FAILURES.report("A task of a call has failed", ex);
		}
	}

}
