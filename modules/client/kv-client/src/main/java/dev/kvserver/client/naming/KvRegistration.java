package dev.kvserver.client.naming;

import java.util.concurrent.CompletableFuture;

/**
 * The registration of a service instance. The client keeps the instance registered in the
 * store until this registration is closed. This type is thread-safe, and no method
 * blocks.
 * <p>
 * The registration is lost if its lease expires while the server is unreachable, or if
 * the server loses its data. It is also lost if somebody deletes or overwrites its key.
 * In each case, the client registers the instance again as soon as the server responds.
 * <p>
 * If another instance registers with the same id, it replaces this registration. This
 * instance is then registered again when the other instance's key is gone, or when this
 * registration loses its own lease. In the latter case, it replaces the other instance.
 */
public interface KvRegistration extends AutoCloseable {

	/**
	 * Completes when the instance is registered for the first time. Fails if the
	 * registration is closed first.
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
	 * remains registered during the update.
	 * @param instance the new values, with the same id
	 */
	void update(KvServiceInstance instance);

	/**
	 * Removes the instance without waiting for the server. Closing again has no effect.
	 */
	@Override
	void close();

}
