package dev.kvserver.server.internal.support.loop;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.server.internal.support.metrics.FailureLog;
import org.slf4j.LoggerFactory;

/**
 * Runs code of the application, which may block, so that no thread of the server does.
 * <p>
 * A fixed number of threads can all be blocked, perhaps by waiting for the tasks behind
 * them. A thread for each task would be thousands of threads for one batch of writes. So
 * tasks wait in a queue, and while it is not empty, one more thread is on its way to it.
 * Short tasks are done by a few threads before the next one arrives, and a task that
 * blocks only keeps its own thread. Thread-safe.
 */
public final class CallbackThreads implements Executor, AutoCloseable {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(CallbackThreads.class));

	private final ExecutorService threads;

	private final int threadsMax;

	private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

	private final AtomicInteger waiting = new AtomicInteger();

	/** Includes the thread that is on its way. */
	private final AtomicInteger working = new AtomicInteger();

	private final AtomicBoolean arriving = new AtomicBoolean();

	private volatile boolean closed;

	/**
	 * Creates it without threads.
	 * @param name the name of the threads
	 * @param threadsMax the number of tasks that can run at the same time, above 0
	 */
	public CallbackThreads(String name, int threadsMax) {
		this.threadsMax = threadsMax;
		this.threads = Executors.newCachedThreadPool((task) -> {
			Thread thread = new Thread(task, name);
			thread.setDaemon(true);
			return thread;
		});
	}

	/** Never rejects a task. After {@link #close()}, the caller runs it. */
	@Override
	public void execute(Runnable task) {
		this.waiting.incrementAndGet();
		this.tasks.add(task);
		addThread();
	}

	/** The number of tasks that have not begun. */
	public int waiting() {
		return this.waiting.get();
	}

	private void addThread() {
		if (this.tasks.isEmpty() || this.working.get() >= this.threadsMax || this.arriving.getAndSet(true)) {
			return;
		}
		this.working.incrementAndGet();
		try {
			this.threads.execute(this::work);
		}
		catch (RejectedExecutionException ex) {
			work();
		}
		catch (OutOfMemoryError ex) {
			// The tasks wait for a thread that is working, or for the next attempt.
			this.working.decrementAndGet();
			this.arriving.set(false);
			FAILURES.report("No thread could be created for a callback of the application", ex);
		}
	}

	private void work() {
		this.arriving.set(false);
		for (Runnable task = this.tasks.poll(); task != null; task = this.tasks.poll()) {
			this.waiting.decrementAndGet();
			if (!this.threads.isShutdown()) {
				addThread();
			}
			run(task);
		}
		this.working.decrementAndGet();
		// A task may have been added while this thread still counted.
		addThread();
		endIfDone();
	}

	private void run(Runnable task) {
		try {
			task.run();
		}
		catch (Throwable ex) {
			FAILURES.report("A callback of the application has failed", ex);
		}
		if (!this.threads.isShutdown()) {
			// An interrupt that a task has left is not meant for the next one.
			Thread.interrupted();
		}
	}

	/** Lets the threads end when all tasks are done. Does not wait for them. */
	@Override
	public void close() {
		this.closed = true;
		endIfDone();
	}

	/** A task that is running may wait for one of those behind it. */
	private void endIfDone() {
		if (this.closed && this.tasks.isEmpty()) {
			this.threads.shutdown();
		}
	}

}
