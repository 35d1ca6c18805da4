package dev.kvserver.server.internal.support.loop;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.kvserver.api.internal.DaemonThreads;

/**
 * Creates the threads of a pool, and waits for them to exit. A pool reports that it has
 * terminated while its threads are still alive, and a leak check would flag these
 * threads. Thread-safe.
 */
final class PoolThreads implements ThreadFactory {

	/** A task that blocks must not keep the server from closing. */
	private static final Duration END_TIMEOUT = Duration.ofMillis(500);

	private final String name;

	private final Set<Thread> created = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

	PoolThreads(String name) {
		this.name = name;
	}

	@Override
	public Thread newThread(Runnable task) {
		Thread thread = DaemonThreads.create(this.name, task);
		this.created.add(thread);
		return thread;
	}

	/** Waits briefly for the threads of a pool that is shutting down. */
	void awaitEnd() {
		long deadline = System.nanoTime() + END_TIMEOUT.toNanos();
		for (Thread thread : List.copyOf(this.created)) {
			if (!thread.equals(Thread.currentThread())) {
				Uninterruptibles.joinUninterruptibly(thread, deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
			}
		}
	}

}
