package dev.kvserver.server.internal.support.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;

import dev.kvserver.api.internal.DaemonThreads;

/** A pool of threads for long tasks. Idle threads end after a while. */
public final class WorkerPool implements AutoCloseable {

	private final String name;

	private final PoolThreads factory;

	private final ThreadPoolExecutor executor;

	public WorkerPool(String name, int threads, int maxWaiting) {
		this.name = name;
		this.executor = DaemonThreads.pool(name, threads, maxWaiting);
		this.factory = new PoolThreads(name);
		this.executor.setThreadFactory(this.factory);
	}

	/**
	 * Makes the pool apply backpressure instead of rejecting tasks, until it is closed.
	 * If the queue is full, the caller runs the task itself, which delays its next task.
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

	public Executor executor() {
		return this.executor;
	}

	@Override
	public void close() {
		for (Runnable task : this.executor.shutdownNow()) {
			if (task instanceof Future<?> future) {
				// The caller of an embedded store would otherwise wait forever.
				future.cancel(false);
			}
		}
		this.factory.awaitEnd();
	}

}
