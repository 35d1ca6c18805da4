package dev.kvserver.server.internal.service.interceptor;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.server.internal.support.metrics.FailureLog;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one call in their order, one at a time. Unlike with Guava's
 * sequential executor, only tasks that may block need a thread of the pool, and waiting
 * tasks can be dropped. Thread-safe.
 */
final class SerialTasks {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(SerialTasks.class));

	private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();

	/** Whether a thread is running the tasks, or an executor was asked to. */
	private final AtomicBoolean scheduled = new AtomicBoolean();

	private final Executor pool;

	/** Creates an instance for a pool that never rejects a task. */
	SerialTasks(Executor pool) {
		this.pool = pool;
	}

	/**
	 * Adds a task. If earlier tasks are still pending, the thread that runs them also
	 * runs this task, or passes it to the pool.
	 * @param needsPool {@code false} if the task may run on the current thread. With
	 * {@code true}, the current thread runs no task, not even one that another thread has
	 * just added
	 */
	void add(Runnable task, boolean needsPool) {
		this.tasks.add(new Task(task, needsPool));
		if (!this.scheduled.compareAndSet(false, true)) {
			return;
		}
		if (needsPool) {
			moveToPool();
		}
		else {
			runHere();
		}
	}

	/** Drops the tasks that have not begun. */
	void clear() {
		this.tasks.clear();
	}

	/** Runs the tasks on the current thread, up to the first one that needs the pool. */
	private void runHere() {
		do {
			for (Task task = this.tasks.peek(); task != null; task = this.tasks.peek()) {
				if (task.needsPool()) {
					moveToPool();
					return;
				}
				if (this.tasks.remove(task)) {
					run(task);
				}
			}
		}
		while (retakeTurn());
	}

	private void moveToPool() {
		try {
			this.pool.execute(this::runInPool);
		}
		catch (OutOfMemoryError ex) {
			// The next task tries again.
			this.scheduled.set(false);
			throw ex;
		}
	}

	private void runInPool() {
		boolean interrupted = false;
		do {
			for (Task task = this.tasks.poll(); task != null; task = this.tasks.poll()) {
				// Clear the interrupt flag, so that one task's interrupt does not affect
				// the next task.
				interrupted |= Thread.interrupted();
				run(task);
			}
		}
		while (retakeTurn());
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	/** Gives up the turn, and takes it again if a task has arrived in the meantime. */
	private boolean retakeTurn() {
		this.scheduled.set(false);
		return !this.tasks.isEmpty() && this.scheduled.compareAndSet(false, true);
	}

	private static void run(Task task) {
		try {
			task.action().run();
		}
		catch (Throwable ex) {
			FAILURES.report("A task of a call has failed", ex);
		}
	}

	private record Task(Runnable action, boolean needsPool) {

	}

}
