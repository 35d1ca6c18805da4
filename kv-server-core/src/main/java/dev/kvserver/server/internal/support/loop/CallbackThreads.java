package dev.kvserver.server.internal.support.loop;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.internal.support.metrics.FailureLog;

/**
 * Runs application code, which may block, so that it never blocks a server thread.
 * <p>
 * A fixed pool could deadlock if all its threads wait for queued tasks, and a thread per
 * task would mean thousands of threads for one batch of writes. So while the queue is not
 * empty, threads are added one at a time. Short tasks are drained by a few threads before
 * another thread has started, and a blocking task only occupies its own thread.
 * Thread-safe.
 */
public final class CallbackThreads implements Executor, AutoCloseable {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(CallbackThreads.class));

	private final PoolThreads factory;

	private final ExecutorService threads;

	private final int maxThreads;

	private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

	private final AtomicInteger waiting = new AtomicInteger();

	/** The number of active threads, including one that is still starting. */
	private final AtomicInteger working = new AtomicInteger();

	private final AtomicBoolean arriving = new AtomicBoolean();

	private volatile boolean closed;

	/**
	 * Creates an instance without threads.
	 * @param name the name of the threads
	 * @param maxThreads the number of tasks that can run at the same time, above 0
	 */
	public CallbackThreads(String name, int maxThreads) {
		this.maxThreads = maxThreads;
		this.factory = new PoolThreads(name);
		this.threads = DaemonThreads.cachedPool(this.factory);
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
		if (this.tasks.isEmpty() || this.working.get() >= this.maxThreads || this.arriving.getAndSet(true)) {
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
		// A task may have been added while this thread still counted as working.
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
			// Clear the interrupt flag, so that it does not affect the next task.
			Thread.interrupted();
		}
	}

	/** Lets the threads end when all tasks are done, and waits briefly for that. */
	@Override
	public void close() {
		this.closed = true;
		endIfDone();
		this.factory.awaitEnd();
	}

	/** Shuts down only with an empty queue, since a task may wait for a queued task. */
	private void endIfDone() {
		if (this.closed && this.tasks.isEmpty()) {
			this.threads.shutdown();
		}
	}

}
