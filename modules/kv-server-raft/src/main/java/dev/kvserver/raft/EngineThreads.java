package dev.kvserver.raft;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.lmax.disruptor.EventPoller;

/**
 * The thread pool of the engine for asynchronous work. The engine's own pool rejects
 * tasks when it is full, which stops the replication to a member for ever; this one has
 * no limit. The engine keeps one pool for each cluster as long as the JVM runs, so idle
 * threads end.
 */
final class EngineThreads {

	private static final int THREADS = 8;

	private static final long IDLE_SECONDS = 10;

	private static final Set<String> GROUPS = ConcurrentHashMap.newKeySet();

	/** Whether a thread runs its tasks itself. */
	private static final ThreadLocal<Boolean> WITHOUT_POOL = ThreadLocal.withInitial(() -> false);

	private EngineThreads() {
	}

	static void register(String group) {
		if (GROUPS.add(group)) {
			ThreadPoolExecutor threads = new Pool("kv-raft-" + group);
			threads.allowCoreThreadTimeOut(true);
			ThreadPoolsFactory.registerThreadPool(group, threads);
		}
	}

	/**
	 * Makes a handler run its tasks itself. Those of the handler that appends entries
	 * send them to the other members, which takes less time than waking up a thread.
	 */
	static EventPoller.Handler<Object> withoutPool(EventPoller.Handler<Object> handler) {
		return (event, sequence, endOfBatch) -> {
			WITHOUT_POOL.set(true);
			try {
				return handler.onEvent(event, sequence, endOfBatch);
			}
			finally {
				WITHOUT_POOL.set(false);
			}
		};
	}

	private static final class Pool extends ThreadPoolExecutor {

		Pool(String name) {
			super(THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
					(task) -> daemon(task, name));
		}

		@Override
		public void execute(Runnable task) {
			if (WITHOUT_POOL.get()) {
				task.run();
			}
			else {
				super.execute(task);
			}
		}

	}

	static Thread daemon(Runnable task, String name) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(true);
		return thread;
	}

}
