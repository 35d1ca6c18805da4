package dev.kvserver.server.internal.service.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.grpc.Attributes;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * Applies backpressure to the watchers on an application's own gRPC server: they fall
 * behind while too many of their large responses are in flight. Thread-safe; no method
 * blocks.
 * <p>
 * The application's gRPC server cannot evict a client that does not read. To keep that
 * client from blocking all other watchers, throttling is suspended if a memory shortage
 * lasts too long, and stays suspended until memory is available again. The server's limit
 * for unread responses still applies.
 */
public final class WatchThrottle {

	/** Set for watch calls on an application's own gRPC server. */
	public static final Attributes.Key<WatchThrottle> KEY = Attributes.Key
		.create("dev.kvserver.server.internal.service.rpc.WatchThrottle");

	private static final int MAX_WAIT_SECONDS = 10;

	private final MemoryBudget budget;

	/** Completes when watchers stop waiting; {@code null} if memory is not short. */
	private final AtomicReference<@Nullable CompletableFuture<Void>> shortage = new AtomicReference<>();

	/**
	 * Creates a throttle.
	 * @param maxBytes the total size of in-flight responses at which watchers start to
	 * wait, above 0
	 */
	public WatchThrottle(long maxBytes) {
		this.budget = new MemoryBudget(maxBytes);
	}

	/** Counts the responses that wait for interceptors or for their clients. */
	public MemoryBudget budget() {
		return this.budget;
	}

	/**
	 * Returns whether a call may send.
	 * @param retry invoked on any thread when a call that had to wait should try again;
	 * must not block
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // the future never fails
	public boolean admits(Runnable retry) {
		if (!this.budget.isUsedUp()) {
			return true;
		}
		CompletableFuture<Void> begun = new CompletableFuture<>();
		CompletableFuture<Void> current = this.shortage.compareAndExchange(null, begun);
		if (current == null) {
			current = begun.completeOnTimeout(null, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
			this.budget.whenFree(1, () -> {
				this.budget.release(1);
				this.shortage.set(null);
				begun.complete(null);
			});
		}
		if (current.isDone()) {
			return true;
		}
		current.thenRun(retry);
		return false;
	}

}
