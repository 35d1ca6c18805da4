package dev.kvserver.client.internal.lease;

import java.time.Duration;
import java.util.concurrent.locks.Lock;

import org.jspecify.annotations.Nullable;

/** The internal operations of a lock that {@code KvLocks.lock} returns. */
public interface ExpiringLock extends Lock {

	/**
	 * Sets the time after which the calling thread loses the lock if it still holds it.
	 * This replaces an earlier expiry time. A lock with an expiry time stays held if its
	 * thread dies, and the thread can acquire the lock again after it has expired.
	 * @param time the time from now, or {@code null} for never
	 * @return {@code false} if the lock is already lost
	 * @throws IllegalMonitorStateException if the thread does not hold the lock
	 */
	boolean expireAfter(@Nullable Duration time);

	/** Returns the same lock, to which no {@link LockScope} applies. */
	ExpiringLock withoutScope();

}
