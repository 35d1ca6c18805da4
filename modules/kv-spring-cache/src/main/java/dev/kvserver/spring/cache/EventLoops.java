package dev.kvserver.spring.cache;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;

import dev.kvserver.api.internal.DaemonThreads;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/** The threads that must never wait: those of Netty, and Reactor's non-blocking ones. */
final class EventLoops {

	private static final ClassLoader LOADER = EventLoops.class.getClassLoader();

	private static final boolean REACTOR = ClassUtils.isPresent("reactor.core.scheduler.Schedulers", LOADER);

	private static final String NETTY = "io.netty.util.concurrent.FastThreadLocalThread";

	private static final @Nullable Class<?> NETTY_THREAD = ClassUtils.isPresent(NETTY, LOADER)
			? ClassUtils.resolveClassName(NETTY, LOADER) : null;

	/** The other pools of the JDK take a lock for each task, or start a thread. */
	private static final ForkJoinPool SENDERS = new ForkJoinPool(Runtime.getRuntime().availableProcessors(), (pool) -> {
		ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
		thread.setName("kv-cache-sender");
		return thread;
	}, null, true);

	private EventLoops() {
	}

	/** Whether this thread is one of them. */
	static boolean isCurrent() {
		return (NETTY_THREAD != null && NETTY_THREAD.isInstance(Thread.currentThread()))
				|| (REACTOR && Schedulers.isInNonBlockingThread());
	}

	/**
	 * Runs a task that sends a request: at once, unless this thread is an event loop.
	 * Sending can take locks, read random bytes, or read the disk of an embedded server.
	 */
	static void runOutside(Runnable task) {
		if (isCurrent()) {
			// Reactor's hooks pass the trace on.
			SENDERS.execute(REACTOR ? Schedulers.onSchedule(task) : task);
		}
		else {
			task.run();
		}
	}

	/**
	 * Continues the work of an event loop, which must not occupy a thread of the store.
	 */
	static void resume(Runnable task) {
		if (REACTOR) {
			Schedulers.parallel().schedule(task);
		}
		else {
			DaemonThreads.ASYNC.execute(task);
		}
	}

}
