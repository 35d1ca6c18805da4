package dev.kvserver.spring.cache.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.function.Consumer;

import dev.kvserver.api.internal.DaemonThreads;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/**
 * Support for threads that must never block: Netty's threads and Reactor's non-blocking
 * threads.
 */
public final class NonBlockingThreads {

	private static final ClassLoader LOADER = NonBlockingThreads.class.getClassLoader();

	public static final boolean REACTOR = ClassUtils.isPresent("reactor.core.scheduler.Schedulers", LOADER);

	private static final String NETTY = "io.netty.util.concurrent.FastThreadLocalThread";

	private static final @Nullable Class<?> NETTY_THREAD = ClassUtils.isPresent(NETTY, LOADER)
			? ClassUtils.resolveClassName(NETTY, LOADER) : null;

	/**
	 * A fork-join pool, since the JDK's other pools acquire a lock or start a thread when
	 * a task is submitted.
	 */
	private static final ForkJoinPool SENDERS = new ForkJoinPool(Runtime.getRuntime().availableProcessors(), (pool) -> {
		ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
		thread.setName("kv-cache-sender");
		return thread;
	}, null, true);

	private NonBlockingThreads() {
	}

	/** Whether the current thread must never block. */
	public static boolean isCurrent() {
		return (NETTY_THREAD != null && NETTY_THREAD.isInstance(Thread.currentThread()))
				|| (REACTOR && Schedulers.isInNonBlockingThread());
	}

	/**
	 * Runs a task that sends a request: on the current thread or, if that is an event
	 * loop, on a sender thread. Sending can take locks, read random bytes, or read the
	 * disk of an embedded server.
	 */
	public static void runOutside(Runnable task) {
		if (isCurrent()) {
			SENDERS.execute(withContext(task));
		}
		else {
			task.run();
		}
	}

	/**
	 * Returns a copy of a future for a caller on an event loop. The copy completes on
	 * another pool, so that the caller's dependent stages do not occupy a store thread.
	 * @param result the future, which must not fail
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

	/** Reports the failure of a request that its caller does not wait for. */
	@SuppressWarnings("UnnecessaryMethodReference") // hides the pool from the future
	public static void reportLater(CompletableFuture<?> request, Consumer<RuntimeException> report) {
		// On a small machine, the default executor would start a thread for each failure.
		var unused = request.exceptionallyAsync((failure) -> {
			report.accept(unwrap(failure));
			return null;
		}, ForkJoinPool.commonPool()::execute);
	}

	private static RuntimeException unwrap(Throwable wrapper) {
		return (wrapper.getCause() instanceof RuntimeException cause) ? cause : new CompletionException(wrapper);
	}

	/**
	 * Applies Reactor's schedule hooks, which propagate the thread-locals that mirror the
	 * Reactor context.
	 */
	private static Runnable withContext(Runnable task) {
		return REACTOR ? Schedulers.onSchedule(task) : task;
	}

}
