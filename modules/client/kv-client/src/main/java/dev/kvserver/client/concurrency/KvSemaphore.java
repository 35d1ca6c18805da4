package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.lease.KvOwnership;

/**
 * A semaphore that limits the number of concurrent holders across all instances. Get it
 * from {@link KvLocks#semaphore}. Like locks, permits are granted in request order, and
 * are released automatically if their holder dies. Thread-safe.
 * <p>
 * While permits are held or requested, a request with a different number of permits fails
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
	 * Acquires a permit. Waits until one is available, and until the server can be
	 * reached.
	 * @return the ownership; close it to release it
	 * @throws InterruptedException if the thread is interrupted; in that case, nothing is
	 * acquired
	 */
	public KvOwnership acquire() throws InterruptedException {
		return this.locks.acquire(this.permit);
	}

	/**
	 * Acquires a permit without blocking. Cancelling the future withdraws the request for
	 * a permit.
	 * @return the ownership; close it to release it. Fails if the server returns an
	 * error, or if the client is closed
	 */
	public CompletableFuture<KvOwnership> acquireAsync() {
		return this.locks.acquireAsync(this.permit);
	}

	/**
	 * Acquires a permit if one is available immediately.
	 * @return the ownership, or {@code null} if all permits are held or requested
	 * @throws dev.kvserver.api.KvException if the server cannot be reached, or returns an
	 * error
	 */
	public @Nullable KvOwnership tryAcquire() {
		return this.locks.tryAcquire(this.permit);
	}

	/**
	 * Acquires a permit, waiting at most the given time.
	 * @param wait how long to wait for other holders; 0 or less for no wait
	 * @return the ownership, or {@code null} if the time has passed
	 * @throws InterruptedException if the thread is interrupted; in that case, nothing is
	 * acquired
	 * @throws dev.kvserver.api.KvException if the server cannot be reached in time, or
	 * returns an error
	 */
	public @Nullable KvOwnership tryAcquire(Duration wait) throws InterruptedException {
		return this.locks.tryAcquire(this.permit, wait);
	}

}
