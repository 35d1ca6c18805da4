package dev.kvserver.client.naming;

import java.util.concurrent.CompletableFuture;

/**
 * An instance of a service that the client keeps registered. If its lease is lost,
 * because the server could not be reached or has lost its data, or if its key is deleted
 * or overwritten, it is registered again as soon as the server responds. If another
 * instance registers with the same id, this one waits until that is gone. Thread-safe; no
 * method blocks.
 */
public interface KvRegistration extends AutoCloseable {

	/**
	 * Completes when the instance is registered for the first time. Fails if it is closed
	 * before.
	 * @return a new future for each call
	 */
	CompletableFuture<Void> registered();

	/**
	 * Whether the instance is registered at the moment, as far as the client knows
	 * without a request.
	 * @return {@code false} while it is being registered, and once it was closed
	 */
	boolean isRegistered();

	/**
	 * Changes the address or the metadata without waiting for the server. The instance
	 * remains registered meanwhile.
	 * @param instance the new values, with the same id
	 */
	void update(KvServiceInstance instance);

	/**
	 * Removes the instance without waiting for the server. Closing again has no effect.
	 */
	@Override
	void close();

}
