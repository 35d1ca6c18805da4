package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.lease.KvOwnership;

/**
 * A lock for several readers or one writer. Get it from {@link KvLocks#readWriteLock}. It
 * interoperates with the {@code RWMutex} recipe of etcd's Go client. Thread-safe.
 * <p>
 * Like other locks, it is granted in request order, so a waiting writer blocks later
 * readers. The lock is not reentrant, and cannot be upgraded: a holder that requests it
 * again may wait for itself. See {@link KvLocks} for the rules within a transaction.
 */
public final class KvReadWriteLock {

	private final KvLocks locks;

	private final LockSpec read;

	private final LockSpec write;

	KvReadWriteLock(KvLocks locks, LockSpec read, LockSpec write) {
		this.locks = locks;
		this.read = read;
		this.write = write;
	}

	/**
	 * Acquires the lock for reading. Waits until it is available, and until the server
	 * can be reached.
	 * @return the ownership; close it to release it
	 * @throws InterruptedException if the thread is interrupted; in that case, nothing is
	 * acquired
	 */
	public KvOwnership acquireRead() throws InterruptedException {
		return this.locks.acquire(this.read);
	}

	/**
	 * Acquires the lock for reading without blocking. Cancelling the future withdraws the
	 * request for the lock.
	 * @return the ownership; close it to release it. Fails if the server returns an
	 * error, or if the client is closed
	 */
	public CompletableFuture<KvOwnership> acquireReadAsync() {
		return this.locks.acquireAsync(this.read);
	}

	/**
	 * Acquires the lock for reading if it is available immediately.
	 * @return the ownership, or {@code null} if a writer holds or requests the lock
	 * @throws dev.kvserver.api.KvException if the server cannot be reached, or returns an
	 * error
	 */
	public @Nullable KvOwnership tryAcquireRead() {
		return this.locks.tryAcquire(this.read);
	}

	/**
	 * Acquires the lock for reading, waiting at most the given time.
	 * @param wait how long to wait for other holders; 0 or less for no wait
	 * @return the ownership, or {@code null} if the time has passed
	 * @throws InterruptedException if the thread is interrupted; in that case, nothing is
	 * acquired
	 * @throws dev.kvserver.api.KvException if the server cannot be reached in time, or
	 * returns an error
	 */
	public @Nullable KvOwnership tryAcquireRead(Duration wait) throws InterruptedException {
		return this.locks.tryAcquire(this.read, wait);
	}

	/**
	 * Acquires the lock for writing. Waits until it is available, and until the server
	 * can be reached.
	 * @return the ownership; close it to release it
	 * @throws InterruptedException if the thread is interrupted; in that case, nothing is
	 * acquired
	 */
	public KvOwnership acquireWrite() throws InterruptedException {
		return this.locks.acquire(this.write);
	}

	/**
	 * Acquires the lock for writing without blocking. Cancelling the future withdraws the
	 * request for the lock.
	 * @return the ownership; close it to release it. Fails if the server returns an
	 * error, or if the client is closed
	 */
	public CompletableFuture<KvOwnership> acquireWriteAsync() {
		return this.locks.acquireAsync(this.write);
	}

	/**
	 * Acquires the lock for writing if it is available immediately.
	 * @return the ownership, or {@code null} if anybody holds or requests the lock
	 * @throws dev.kvserver.api.KvException if the server cannot be reached, or returns an
	 * error
	 */
	public @Nullable KvOwnership tryAcquireWrite() {
		return this.locks.tryAcquire(this.write);
	}

	/**
	 * Acquires the lock for writing, waiting at most the given time.
	 * @param wait how long to wait for other holders; 0 or less for no wait
	 * @return the ownership, or {@code null} if the time has passed
	 * @throws InterruptedException if the thread is interrupted; in that case, nothing is
	 * acquired
	 * @throws dev.kvserver.api.KvException if the server cannot be reached in time, or
	 * returns an error
	 */
	public @Nullable KvOwnership tryAcquireWrite(Duration wait) throws InterruptedException {
		return this.locks.tryAcquire(this.write, wait);
	}

}
