package dev.kvserver.raft.internal;

import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroup;
import com.alipay.sofa.jraft.util.timer.DefaultRaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.DefaultTimer;
import com.alipay.sofa.jraft.util.timer.Timer;

import dev.kvserver.api.internal.DaemonThreads;

/**
 * The pools and timers of SOFAJRaft, which finds this class with
 * {@link java.util.ServiceLoader}. By default, each shared timer would have a thread per
 * core, and each other timer would wake up a thousand times per second.
 */
@SPI(name = "kvserver", priority = 100)
public final class JRaftThreads extends DefaultRaftTimerFactory {

	private static final int THREADS = 8;

	/**
	 * A heartbeat blocks its thread while entries for the same member are read from disk.
	 * Four threads leave one for the majority even if three of seven members lag.
	 */
	private static final int HEARTBEAT_THREADS = 4;

	private static final int RESPONSE_THREADS = 6;

	private static final Set<String> GROUPS = ConcurrentHashMap.newKeySet();

	@Override
	public Timer createTimer(String name) {
		return new DefaultTimer(1, name);
	}

	/** Sets the pools of a node. They need no shutdown, since their idle threads end. */
	static void configure(String group, NodeOptions options) {
		options.setTimerPoolSize(HEARTBEAT_THREADS);
		options.setRpcProcessorThreadPoolSize(RESPONSE_THREADS);
		ExecutorService[] senders = new ExecutorService[THREADS];
		Arrays.setAll(senders, (any) -> DaemonThreads.pool("kv-raft-send", 1));
		options.setAppendEntriesExecutors(new DefaultFixedThreadsExecutorGroup(senders));
		if (GROUPS.add(group)) {
			// The default pool rejects tasks when it is full, which stops the
			// replication.
			ThreadPoolsFactory.registerThreadPool(group, DaemonThreads.pool("kv-raft-" + group, THREADS));
		}
	}

}
