package dev.kvserver.server.internal.support.loop;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A pool of threads for long tasks. Idle threads end after a while. */
public final class WorkerPool implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(WorkerPool.class);

	private static final int IDLE_SECONDS = 10;

	private final String name;

	private final ThreadPoolExecutor executor;

	public WorkerPool(String name, int threads, int waitingMax) {
		this.name = name;
		this.executor = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS,
				new LinkedBlockingQueue<>(waitingMax), this::newThread);
		this.executor.allowCoreThreadTimeOut(true);
	}

	/**
	 * Never rejects a task before the pool is closed. If too many tasks are waiting, the
	 * caller runs it, and therefore cannot submit the next one too soon.
	 */
	public WorkerPool slowingCallers() {
		this.executor.setRejectedExecutionHandler((task, pool) -> {
			if (pool.isShutdown()) {
				throw new RejectedExecutionException(this.name + " is closed");
			}
			task.run();
		});
		return this;
	}

	private Thread newThread(Runnable task) {
		Thread thread = new Thread(task, this.name);
		thread.setDaemon(true);
		return thread;
	}

	public Executor executor() {
		return this.executor;
	}

	@Override
	public void close() {
		List<Runnable> waiting = this.executor.shutdownNow();
		for (Runnable task : waiting) {
			if (task instanceof Future<?> future) {
				// The caller of an embedded store would otherwise wait forever.
				future.cancel(false);
			}
		}
		logger.debug("{}: {} tasks were waiting", this.name, waiting.size());
	}

}
