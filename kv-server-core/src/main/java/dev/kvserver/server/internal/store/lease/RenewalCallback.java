package dev.kvserver.server.internal.store.lease;

import org.jspecify.annotations.Nullable;

/**
 * Receives the outcome of a renewal that could not complete immediately.
 */
@FunctionalInterface
public interface RenewalCallback {

	/**
	 * The renewal has completed. Called once, by any thread; must not block.
	 * @param ttlSeconds the TTL from the renewal on, in seconds; 0 if the lease no longer
	 * exists, or after a failure
	 * @param failure why the renewal may not survive a restart, an {@code EtcdException}
	 * if the client gets etcd's error; {@code null} if there was no failure
	 */
	void renewed(long ttlSeconds, @Nullable Throwable failure);

}
