package dev.kvserver.client.watch;

import java.util.concurrent.CompletableFuture;

/**
 * A watch. Thread-safe; no method blocks.
 */
public interface KvWatch extends AutoCloseable {

	/**
	 * Completes when the server has created the watch. Every change after the returned
	 * revision will be delivered. Fails if the watch fails or is closed before it is
	 * created.
	 * @return the revision after which changes are delivered; each call returns a new
	 * future
	 */
	CompletableFuture<Long> started();

	/**
	 * Whether the watch is active, even if it is not connected at the moment.
	 * @return {@code false} once it was closed or has failed
	 */
	boolean isRunning();

	/**
	 * Ends the watch. When this method has returned, the listener is not called again,
	 * but a call may still be in progress. Closing again has no effect.
	 */
	@Override
	void close();

}
