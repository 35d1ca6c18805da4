package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.lease.KvOwnership;

/**
 * A lock for several readers or one writer. Get it from {@link KvLocks#readWriteLock}. It
 * is shared with {@code RWMutex} of the recipes of etcd's Go client. Thread-safe.
 * <p>
 * It is granted in the same order as other locks, so a waiting writer holds back later
 * readers. It is not reentrant, and cannot be upgraded: a holder that requests it again
 * may wait for itself.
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
	 * Acquires the lock for reading. Waits until that is possible, and until the server
	 * can be reached.
	 * @return the ownership; close it to release it
	 * @throws InterruptedException if the thread is interrupted; nothing is acquired then
	 */
	public KvOwnership acquireRead() throws InterruptedException {
		return this.locks.acquire(this.read);
	}

	/**
	 * Acquires the lock for reading without blocking. Cancelling the future leaves the
	 * queue.
	 * @return the ownership; close it to release it. Fails if the server returns an
	 * error, or if the client is closed
	 */
	public CompletableFuture<KvOwnership> acquireReadAsync() {
		return this.locks.acquireAsync(this.read);
	}

	/**
	 * Acquires the lock for reading if that needs no waiting.
	 * @return the ownership, or {@code null} if a writer holds or requests the lock
	 * @throws dev.kvserver.api.KvException if the server cannot be reached, or returns an
	 * error
	 */
	public @Nullable KvOwnership tryAcquireRead() {
		return this.locks.tryAcquire(this.read);
	}

	/**
	 * Acquires the lock for reading within some time.
	 * @param wait how long to wait for other holders; 0 or less not to wait
	 * @return the ownership, or {@code null} if the time has passed
	 * @throws InterruptedException if the thread is interrupted; nothing is acquired then
	 * @throws dev.kvserver.api.KvException if the server cannot be reached in time, or
	 * returns an error
	 */
	public @Nullable KvOwnership tryAcquireRead(Duration wait) throws InterruptedException {
		return this.locks.tryAcquire(this.read, wait);
	}

	/**
	 * Acquires the lock for writing. Waits until that is possible, and until the server
	 * can be reached.
	 * @return the ownership; close it to release it
	 * @throws InterruptedException if the thread is interrupted; nothing is acquired then
	 */
	public KvOwnership acquireWrite() throws InterruptedException {
		return this.locks.acquire(this.write);
	}

	/**
	 * Acquires the lock for writing without blocking. Cancelling the future leaves the
	 * queue.
	 * @return the ownership; close it to release it. Fails if the server returns an
	 * error, or if the client is closed
	 */
	public CompletableFuture<KvOwnership> acquireWriteAsync() {
		return this.locks.acquireAsync(this.write);
	}

	/**
	 * Acquires the lock for writing if that needs no waiting.
	 * @return the ownership, or {@code null} if anybody holds or requests the lock
	 * @throws dev.kvserver.api.KvException if the server cannot be reached, or returns an
	 * error
	 */
	public @Nullable KvOwnership tryAcquireWrite() {
		return this.locks.tryAcquire(this.write);
	}

	/**
	 * Acquires the lock for writing within some time.
	 * @param wait how long to wait for other holders; 0 or less not to wait
	 * @return the ownership, or {@code null} if the time has passed
	 * @throws InterruptedException if the thread is interrupted; nothing is acquired then
	 * @throws dev.kvserver.api.KvException if the server cannot be reached in time, or
	 * returns an error
	 */
	public @Nullable KvOwnership tryAcquireWrite(Duration wait) throws InterruptedException {
		return this.locks.tryAcquire(this.write, wait);
	}

}
