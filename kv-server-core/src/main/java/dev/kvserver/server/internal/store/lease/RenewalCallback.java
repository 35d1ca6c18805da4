package dev.kvserver.server.internal.store.lease;

import org.jspecify.annotations.Nullable;

/**
 * Receives the outcome of a renewal that could not complete immediately.
 */
@FunctionalInterface
public interface RenewalCallback {

	/**
	 * Called once when the renewal has completed. May be called on any thread, and must
	 * not block.
	 * @param ttlSeconds the TTL in seconds, counted from the renewal; 0 if the lease no
	 * longer exists, or after a failure
	 * @param failure the failure, or {@code null} for none. After a failure, the renewal
	 * may not survive a restart. An {@code EtcdException} is returned to the client as an
	 * etcd error
	 */
	void renewed(long ttlSeconds, @Nullable Throwable failure);

}
