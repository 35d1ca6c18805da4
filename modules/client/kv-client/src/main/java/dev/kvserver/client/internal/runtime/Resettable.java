package dev.kvserver.client.internal.runtime;

import java.util.concurrent.CompletableFuture;

/**
 * A feature with ownerships, which test fixtures end when they empty the store. Any
 * thread may call it.
 */
public interface Resettable {

	/**
	 * Cancels the waiting requests, which would otherwise acquire the ownerships that the
	 * current holders lose. Completes when every request in flight has its outcome.
	 */
	CompletableFuture<?> cancelWaiters();

	/** Ends the ownerships. Completes when the actions of their holders have run. */
	CompletableFuture<?> revokeAll();

}
