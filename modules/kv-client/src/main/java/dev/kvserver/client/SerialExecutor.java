package dev.kvserver.client;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one after the other on the threads of another executor, which must not
 * reject tasks. Each task sees the writes of the previous ones.
 */
final class SerialExecutor implements Executor {

	private static final Logger logger = LoggerFactory.getLogger(SerialExecutor.class);

	private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

	private final AtomicInteger waiting = new AtomicInteger();

	private final Executor executor;

	/** The thread that runs a task at the moment. */
	private volatile @Nullable Thread thread;

	SerialExecutor(Executor executor) {
		this.executor = executor;
	}

	@Override
	public void execute(Runnable task) {
		this.tasks.add(task);
		if (this.waiting.getAndIncrement() == 0) {
			this.executor.execute(this::runAll);
		}
	}

	/**
	 * Runs a task on the calling thread if there is no other task, and otherwise like
	 * {@link #execute}. Tasks that are added meanwhile run on the other executor.
	 */
	void executeHere(Runnable task) {
		if (!this.waiting.compareAndSet(0, 1)) {
			execute(task);
			return;
		}
		run(task);
		if (this.waiting.decrementAndGet() > 0) {
			this.executor.execute(this::runAll);
		}
	}

	/** Whether the caller is one of the tasks. */
	boolean isRunningHere() {
		return Thread.currentThread().equals(this.thread);
	}

	/** An interrupt flag that a task leaves would make the next one fail. */
	private void runAll() {
		boolean interrupted = false;
		do {
			interrupted |= Thread.interrupted();
			Runnable task = this.tasks.poll();
			if (task != null) {
				run(task);
			}
		}
		while (this.waiting.decrementAndGet() > 0);
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	/** A failure must not stop later tasks. Listeners can throw any exception. */
	private void run(Runnable task) {
		this.thread = Thread.currentThread();
		try {
			task.run();
		}
		catch (Throwable ex) {
			logger.error("A task of the client has failed", ex);
		}
		finally {
			this.thread = null;
		}
	}

}
