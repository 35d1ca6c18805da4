package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.concurrency.LockOwners.ReentrantOwnership;
import dev.kvserver.client.internal.lease.ExpiringLock;
import dev.kvserver.client.internal.lease.LockScope;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;

import static java.util.Objects.requireNonNull;

/**
 * A lock of {@link KvLocks} that belongs to a thread. It has no state of its own:
 * {@link LockOwners} tracks the held locks, so a lock that is not held needs no memory.
 */
final class ThreadBoundLock implements ExpiringLock {

	private final KvLocks locks;

	private final String name;

	private final LockOwners owners;

	private final @Nullable LockScope scope;

	ThreadBoundLock(KvLocks locks, String name, LockOwners owners, @Nullable LockScope scope) {
		this.locks = locks;
		this.name = name;
		this.owners = owners;
		this.scope = scope;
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
			throw new ConcurrentModificationException("The lock " + Text.quote(held.ownership().name())
					+ " was lost, and this thread has not released it yet");
		}
		return false;
	}

	/**
	 * Enters the lock, and applies the scope.
	 * @param request acquires the lock unless the thread holds it
	 * @return {@code false} if the request has returned {@code null}
	 */
	<E extends Exception> boolean enter(LockRequest<E> request) throws E {
		if (!reenter()) {
			KvOwnership acquired = request.send();
			if (acquired == null) {
				return false;
			}
			this.owners.put(this.name, new ReentrantOwnership(new Hold((OwnedKey) acquired), 1, null));
		}
		if (this.scope != null) {
			this.scope.keep(this);
		}
		return true;
	}

	private <E extends Exception> boolean enterInScope(LockRequest<E> request) throws E {
		return enter(request.in(this.scope, this.name));
	}

	@Override
	public void lock() {
		LockScope limit = limit();
		if (!enterInScope(
				() -> this.locks.acquireUninterruptibly(this.name, (limit != null) ? limit.maxWait() : null))) {
			throw requireNonNull(limit).timeout(this.name);
		}
	}

	@Override
	public void lockInterruptibly() throws InterruptedException {
		checkInterrupt();
		LockScope limit = limit();
		if (!enterInScope(
				() -> this.locks.request(this.locks.lockOf(this.name), (limit != null) ? limit.maxWait() : null))) {
			throw requireNonNull(limit).timeout(this.name);
		}
	}

	/** Returns the scope if it limits the calling thread's wait. */
	private @Nullable LockScope limit() {
		return (this.scope != null && this.scope.isInTransaction()) ? this.scope : null;
	}

	@Override
	public boolean tryLock() {
		return enterInScope(() -> this.locks.requestIfFree(this.locks.lockOf(this.name)));
	}

	@Override
	public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
		checkInterrupt();
		return enterInScope(() -> (time > 0) ? this.locks.acquireInTime(this.name, Duration.ofNanos(unit.toNanos(time)))
				: this.locks.request(this.locks.lockOf(this.name), Duration.ZERO));
	}

	private static void checkInterrupt() throws InterruptedException {
		if (Thread.interrupted()) {
			throw new InterruptedException();
		}
	}

	@Override
	public void unlock() {
		if (!leave()) {
			throw new ConcurrentModificationException(
					"The lock " + Text.quote(this.name) + " was lost before it was released");
		}
	}

	/** Returns {@code false} if this call should release the lock, but it was lost. */
	boolean leave() {
		ReentrantOwnership held = this.owners.require(this.name);
		if (held.times() > 1) {
			this.owners.put(this.name, new ReentrantOwnership(held.ownership(), held.times() - 1, held.expiry()));
			return true;
		}
		this.owners.remove(this.name);
		boolean kept = held.keep();
		return held.ownership().closeAndWait() && kept;
	}

	@Override
	public boolean expireAfter(@Nullable Duration time) {
		return this.owners.expireAfter(this.name, time);
	}

	@Override
	public OwnedKey ownership() {
		return this.owners.require(this.name).ownership().key();
	}

	@Override
	public ExpiringLock withoutScope() {
		return new ThreadBoundLock(this.locks, this.name, this.owners, null);
	}

	@Override
	public boolean isEntered() {
		ReentrantOwnership held = this.owners.get(this.name);
		return held != null && !held.hasExpired();
	}

	@Override
	public Entry enterAgain() {
		ReentrantOwnership held = this.owners.require(this.name);
		this.owners.put(this.name, new ReentrantOwnership(held.ownership(), held.times() + 1, held.expiry()));
		return new FurtherEntry(held.ownership());
	}

	@Override
	public Condition newCondition() {
		throw new UnsupportedOperationException("Distributed locks do not support conditions");
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof ThreadBoundLock lock && this.owners.equals(lock.owners) && this.name.equals(lock.name);
	}

	@Override
	public int hashCode() {
		return this.name.hashCode();
	}

	@Override
	public String toString() {
		return "ThreadBoundLock[name=" + this.name + "]";
	}

	private final class FurtherEntry implements Entry {

		private final Hold hold;

		FurtherEntry(Hold hold) {
			this.hold = hold;
		}

		@Override
		public boolean isLost() {
			return isCurrent() && !this.hold.isHeld();
		}

		@Override
		public boolean leave() {
			return !isCurrent() || ThreadBoundLock.this.leave();
		}

		/** A read lock that has made way for a write lock has no entries left. */
		private boolean isCurrent() {
			ReentrantOwnership held = ThreadBoundLock.this.owners.get(ThreadBoundLock.this.name);
			return held != null && held.ownership().equals(this.hold);
		}

	}

}
