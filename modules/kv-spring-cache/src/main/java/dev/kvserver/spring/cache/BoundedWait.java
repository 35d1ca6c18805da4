package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import org.springframework.util.ClassUtils;

/**
 * Lets the caller of an asynchronous method wait for a lookup. If Spring got an
 * incomplete future instead, it would call the method on the thread that completes it,
 * without the caller's tenant, user and transaction. Thread-safe.
 */
final class BoundedWait {

	private static final Duration EVENT_LOOP_LIMIT = Duration.ofMillis(200);

	private static final List<Class<?>> EVENT_LOOPS = Stream
		.of("reactor.core.scheduler.NonBlocking", "io.netty.util.concurrent.FastThreadLocalThread")
		.filter((name) -> ClassUtils.isPresent(name, null))
		.<Class<?>>map((name) -> ClassUtils.resolveClassName(name, null))
		.toList();

	private final Duration limit;

	/** No event loop waits until this lookup, which took too long, has ended. */
	private volatile CompletableFuture<?> overdue = CompletableFuture.completedFuture(null);

	BoundedWait(Duration limit) {
		this.limit = limit;
	}

	/** Returns the result of a request to the store, or the fallback if it is late. */
	<T> T forStore(CompletableFuture<T> lookup, T fallback) {
		T result = forLoad(lookup, fallback);
		if (!lookup.isDone() && this.overdue.isDone()) {
			this.overdue = lookup;
		}
		return result;
	}

	/** The same for a lookup that may be late because another instance is loading. */
	<T> T forLoad(CompletableFuture<T> lookup, T fallback) {
		boolean eventLoop = EVENT_LOOPS.stream().anyMatch((type) -> type.isInstance(Thread.currentThread()));
		if (lookup.isDone() || (eventLoop && !this.overdue.isDone())) {
			return lookup.getNow(fallback);
		}
		long nanos = (eventLoop ? EVENT_LOOP_LIMIT : this.limit).toNanos();
		try {
			// This can be the only thread that times out futures, so it cannot use that.
			return lookup.get(nanos, TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return fallback;
		}
		catch (ExecutionException | TimeoutException ex) {
			return lookup.getNow(fallback);
		}
	}

}
