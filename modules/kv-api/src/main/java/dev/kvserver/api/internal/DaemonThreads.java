package dev.kvserver.api.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates named daemon threads, and pools whose threads end when they are idle. */
public final class DaemonThreads {

	/**
	 * The executor to use instead of the common pool, which is the default for
	 * {@code CompletableFuture}. The application can exhaust the common pool: with two
	 * cores, a single task is enough.
	 */
	public static final Executor ASYNC = cachedPool("kv-async");

	private static final long IDLE_SECONDS = 10;

	private DaemonThreads() {
	}

	/** Returns a thread that is not started yet. */
	public static Thread create(String name, Runnable task) {
		return Thread.ofPlatform().name(name).daemon().unstarted(task);
	}

	/** Returns a pool that has a thread for each running task. */
	public static ExecutorService cachedPool(String name) {
		return cachedPool((task) -> create(name, task));
	}

	/**
	 * Returns a pool that has a thread for each running task. The given factory creates
	 * the threads.
	 */
	public static ExecutorService cachedPool(ThreadFactory threads) {
		return new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(),
				threads);
	}

	/**
	 * Returns a pool with up to the given number of threads, and an unbounded queue.
	 */
	public static ThreadPoolExecutor pool(String name, int threads) {
		return pool(name, threads, Integer.MAX_VALUE);
	}

	/**
	 * Returns a pool that rejects tasks while its queue already holds {@code maxWaiting}
	 * tasks.
	 */
	public static ThreadPoolExecutor pool(String name, int threads, int maxWaiting) {
		ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS,
				new LinkedBlockingQueue<>(maxWaiting), (task) -> create(name, task));
		pool.allowCoreThreadTimeOut(true);
		return pool;
	}

	/** Returns a timer with up to one thread. It discards tasks after its shutdown. */
	public static ScheduledThreadPoolExecutor timer(String name) {
		ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, (task) -> create(name, task),
				new ThreadPoolExecutor.DiscardPolicy());
		timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
		timer.allowCoreThreadTimeOut(true);
		timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
		return timer;
	}

}
