package dev.kvserver.client.internal.runtime;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where features register the work that outlasts a call. Thread-safe. */
public final class ClientLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(ClientLifecycle.class);

	private final Set<Supplier<CompletableFuture<?>>> closeActions = ConcurrentHashMap.newKeySet();

	private final Set<Recoverable> recoverables = ConcurrentHashMap.newKeySet();

	private final Set<Resettable> resettables = ConcurrentHashMap.newKeySet();

	private final ClientScheduler scheduler;

	public ClientLifecycle(ClientScheduler scheduler) {
		this.scheduler = scheduler;
	}

	/**
	 * Actions to run when the client is closed, before its leases are revoked. Each has
	 * its own timeout, since the work of a leader may take longer than a request.
	 */
	public Set<Supplier<CompletableFuture<?>>> closeActions() {
		return this.closeActions;
	}

	/** The background work, which adds and removes itself. */
	public Set<Recoverable> recoverables() {
		return this.recoverables;
	}

	/** The features that hold locks or leaderships. They add and remove themselves. */
	public Set<Resettable> resettables() {
		return this.resettables;
	}

	/** The background work that is active now. */
	public Stream<Recoverable> backgroundWork() {
		return this.scheduler.isClosed() ? Stream.empty() : this.recoverables.stream();
	}

	/**
	 * Rejects new work, and blocks until the close actions are done.
	 * @return {@code false} if the client was already stopped
	 */
	public boolean stop() {
		if (!this.scheduler.markClosed()) {
			return false;
		}
		this.resettables.clear();
		CompletableFuture.allOf(this.closeActions.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new))
			.exceptionally((failure) -> {
				logger.debug("Not all features have stopped", failure);
				return null;
			})
			.join();
		return true;
	}

}
