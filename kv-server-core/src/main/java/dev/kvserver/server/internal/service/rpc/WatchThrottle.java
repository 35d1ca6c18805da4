package dev.kvserver.server.internal.service.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.grpc.Attributes;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * Lets the watchers on a gRPC server of the application fall behind while too many of
 * their large responses are on the way. Thread-safe; no method blocks.
 * <p>
 * Such a server cannot evict a client that does not read. So that this client does not
 * stop all other watchers, the throttle opens if a shortage lasts too long, until there
 * is memory again. The server's limit for unread responses still applies.
 */
public final class WatchThrottle {

	/** Set for the watch calls on a gRPC server of the application. */
	public static final Attributes.Key<WatchThrottle> KEY = Attributes.Key
		.create("dev.kvserver.server.internal.service.rpc.WatchThrottle");

	private static final int MAX_WAIT_SECONDS = 10;

	private final MemoryBudget budget;

	/** Completes when watchers stop waiting; {@code null} if memory is not short. */
	private final AtomicReference<@Nullable CompletableFuture<Void>> shortage = new AtomicReference<>();

	/**
	 * Creates a throttle.
	 * @param maxBytes the size of the responses from which watchers wait, above 0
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
	 * @param retry if not, called on any thread when the call should ask again; must not
	 * block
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
