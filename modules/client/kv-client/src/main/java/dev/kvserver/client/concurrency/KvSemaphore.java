package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.lease.KvOwnership;

/**
 * Limits the number of holders in all instances. Get it from {@link KvLocks#semaphore}.
 * Permits are granted in the same order as locks, and return in the same way if their
 * holder dies. Thread-safe.
 * <p>
 * While permits are held or requested, a request with another number of permits fails
 * with a {@link dev.kvserver.api.KvException}.
 */
public final class KvSemaphore {

	private final KvLocks locks;

	private final LockSpec permit;

	KvSemaphore(KvLocks locks, LockSpec permit) {
		this.locks = locks;
		this.permit = permit;
	}

	/**
	 * Acquires a permit. Waits until that is possible, and until the server can be
	 * reached.
	 * @return the ownership; close it to release it
	 * @throws InterruptedException if the thread is interrupted; nothing is acquired then
	 */
	public KvOwnership acquire() throws InterruptedException {
		return this.locks.acquire(this.permit);
	}

	/**
	 * Acquires a permit without blocking. Cancelling the future leaves the queue.
	 * @return the ownership; close it to release it. Fails if the server returns an
	 * error, or if the client is closed
	 */
	public CompletableFuture<KvOwnership> acquireAsync() {
		return this.locks.acquireAsync(this.permit);
	}

	/**
	 * Acquires a permit if that needs no waiting.
	 * @return the ownership, or {@code null} if all permits are held or requested
	 * @throws dev.kvserver.api.KvException if the server cannot be reached, or returns an
	 * error
	 */
	public @Nullable KvOwnership tryAcquire() {
		return this.locks.tryAcquire(this.permit);
	}

	/**
	 * Acquires a permit within some time.
	 * @param wait how long to wait for other holders; 0 or less not to wait
	 * @return the ownership, or {@code null} if the time has passed
	 * @throws InterruptedException if the thread is interrupted; nothing is acquired then
	 * @throws dev.kvserver.api.KvException if the server cannot be reached in time, or
	 * returns an error
	 */
	public @Nullable KvOwnership tryAcquire(Duration wait) throws InterruptedException {
		return this.locks.tryAcquire(this.permit, wait);
	}

}
