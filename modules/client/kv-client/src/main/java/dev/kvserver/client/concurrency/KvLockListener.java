package dev.kvserver.client.concurrency;

import java.time.Duration;

/**
 * Notified when a {@link KvLocks} instance acquires or loses a lock. A listener can
 * record metrics, for example. It may be called on any thread, and must not block.
 */
public interface KvLockListener {

	/**
	 * A lock was acquired.
	 * @param name its name
	 * @param waited the time from the request until the lock was acquired
	 */
	default void onAcquired(String name, Duration waited) {
	}

	/**
	 * A lock was lost by its holder.
	 * @param name its name
	 */
	default void onLost(String name) {
	}

}
