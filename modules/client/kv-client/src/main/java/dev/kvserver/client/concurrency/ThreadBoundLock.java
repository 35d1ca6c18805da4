package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.concurrency.LockOwners.ReentrantOwnership;
import dev.kvserver.client.internal.lease.ExpiringLock;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;

/**
 * A lock of {@link KvLocks} that belongs to a thread. It has no state of its own:
 * {@link LockOwners} tracks the held locks, so a lock that is not held needs no memory.
 */
final class ThreadBoundLock implements ExpiringLock {

	private final KvLocks locks;

	private final String name;

	private final LockOwners owners;

	ThreadBoundLock(KvLocks locks, String name, LockOwners owners) {
		this.locks = locks;
		this.name = name;
		this.owners = owners;
	}

	/**
	 * Reenters the lock if the thread already holds it, and returns whether it did.
	 * Reentering clears the lock's time to live. If a lock with a time to live has
	 * expired or was lost, it is treated as released.
	 */
	private boolean reenter() {
		ReentrantOwnership held = this.owners.get(this.name);
		if (held == null) {
			return false;
		}
		if (held.keep()) {
			this.owners.put(this.name, new ReentrantOwnership(held.ownership(), held.times() + 1, null));
			return true;
		}
		if (held.expiry() == null) {
			throw new ConcurrentModificationException(
					"The lock " + Text.quote(this.name) + " was lost, and this thread has not released it yet");
		}
		return false;
	}

	private boolean own(@Nullable KvOwnership ownership) {
		if (ownership == null) {
			return false;
		}
		this.owners.put(this.name, new ReentrantOwnership(ownership, 1, null));
		return true;
	}

	@Override
	public void lock() {
		if (!reenter()) {
			own(this.locks.acquireUninterruptibly(this.name));
		}
	}

	@Override
	public void lockInterruptibly() throws InterruptedException {
		checkInterrupt();
		if (!reenter()) {
			own(this.locks.acquire(this.name));
		}
	}

	@Override
	public boolean tryLock() {
		return reenter() || own(this.locks.tryAcquire(this.name));
	}

	@Override
	public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
		checkInterrupt();
		return reenter() || own((time > 0) ? this.locks.acquireInTime(this.name, Duration.ofNanos(unit.toNanos(time)))
				: this.locks.tryAcquire(this.name, Duration.ZERO));
	}

	private static void checkInterrupt() throws InterruptedException {
		if (Thread.interrupted()) {
			throw new InterruptedException();
		}
	}

	@Override
	public void unlock() {
		ReentrantOwnership held = this.owners.require(this.name);
		if (held.times() > 1) {
			this.owners.put(this.name, new ReentrantOwnership(held.ownership(), held.times() - 1, held.expiry()));
			return;
		}
		this.owners.remove(this.name);
		boolean kept = held.keep();
		if (!((OwnedKey) held.ownership()).releaseAndWait() || !kept) {
			throw new ConcurrentModificationException(
					"The lock " + Text.quote(this.name) + " was lost before it was released");
		}
	}

	@Override
	public boolean expireAfter(@Nullable Duration time) {
		return this.owners.expireAfter(this.name, time);
	}

	@Override
	public OwnedKey ownership() {
		return (OwnedKey) this.owners.require(this.name).ownership();
	}

	@Override
	public Condition newCondition() {
		throw new UnsupportedOperationException("Distributed locks do not support conditions");
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof ThreadBoundLock lock && this.locks.equals(lock.locks) && this.name.equals(lock.name);
	}

	@Override
	public int hashCode() {
		return this.name.hashCode();
	}

	@Override
	public String toString() {
		return "ThreadBoundLock[name=" + this.name + "]";
	}

}
