package dev.kvserver.spring.cache;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;

import dev.kvserver.api.internal.DaemonThreads;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/** The threads that must never wait: those of Netty, and Reactor's non-blocking ones. */
final class NonBlockingThreads {

	private static final ClassLoader LOADER = NonBlockingThreads.class.getClassLoader();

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

	private NonBlockingThreads() {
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
			SENDERS.execute(withContext(task));
		}
		else {
			task.run();
		}
	}

	/**
	 * Returns a copy of a future for an event loop, whose further work must not occupy a
	 * thread of the store.
	 * @param result must not fail
	 */
	static <T> CompletableFuture<T> resumeAfter(CompletableFuture<T> result) {
		CompletableFuture<T> resumed = new CompletableFuture<>();
		Runnable resume = withContext(() -> resumed.complete(result.join()));
		Executor threads = REACTOR ? Schedulers.parallel()::schedule : DaemonThreads.ASYNC;
		var unused = result.thenRunAsync(resume, threads).exceptionally((rejection) -> {
			resumed.completeExceptionally(rejection);
			return null;
		});
		return resumed;
	}

	/** Reactor's hooks pass on the thread-locals that stand for its context. */
	private static Runnable withContext(Runnable task) {
		return REACTOR ? Schedulers.onSchedule(task) : task;
	}

}
