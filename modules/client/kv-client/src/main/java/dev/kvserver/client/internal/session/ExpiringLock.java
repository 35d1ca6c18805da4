package dev.kvserver.client.internal.session;

import java.time.Duration;
import java.util.concurrent.locks.Lock;

import org.jspecify.annotations.Nullable;

/** What the result of {@code KvLocks.lock} can do beyond its API. */
public interface ExpiringLock extends Lock {

	/**
	 * Sets when the lock of the calling thread is lost if it is still held. This replaces
	 * an earlier time. With a time, the lock outlasts its thread, and the thread can
	 * acquire it anew afterwards.
	 * @param time the time from now, or {@code null} for never
	 * @return {@code false} if the lock is already lost
	 * @throws IllegalMonitorStateException if the thread does not hold the lock
	 */
	boolean expireAfter(@Nullable Duration time);

}
