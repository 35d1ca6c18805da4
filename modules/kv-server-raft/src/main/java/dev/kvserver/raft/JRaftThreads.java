package dev.kvserver.raft;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;

/**
 * The thread pool of SOFAJRaft for asynchronous work. SOFAJRaft's own pool rejects tasks
 * when it is full, which stops the replication to a member for ever; this one has no
 * limit. SOFAJRaft keeps one pool for each cluster as long as the JVM runs, so idle
 * threads end.
 */
final class JRaftThreads {

	private static final int THREADS = 8;

	private static final long IDLE_SECONDS = 10;

	private static final Set<String> GROUPS = ConcurrentHashMap.newKeySet();

	private JRaftThreads() {
	}

	static void register(String group) {
		if (GROUPS.add(group)) {
			ThreadPoolExecutor threads = new ThreadPoolExecutor(THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS,
					new LinkedBlockingQueue<>(), (task) -> daemon(task, "kv-raft-" + group));
			threads.allowCoreThreadTimeOut(true);
			ThreadPoolsFactory.registerThreadPool(group, threads);
		}
	}

	static Thread daemon(Runnable task, String name) {
		Thread thread = new Thread(task, name);
		thread.setDaemon(true);
		return thread;
	}

}
