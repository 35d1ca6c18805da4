package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;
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
	 * Enters the lock, and applies the scope.
	 * @param request acquires the lock unless the thread holds it
	 * @return {@code false} if the request has returned {@code null}
	 */
	<E extends Exception> boolean enter(LockRequest<E> request) throws E {
		if (!this.owners.reenter(this.name)) {
			KvOwnership acquired = request.send();
			if (acquired == null) {
				return false;
			}
			this.owners.enter(this.name, (OwnedKey) acquired);
		}
		if (this.scope != null) {
			this.scope.keep(() -> entry().enterAgain());
		}
		return true;
	}

	private LockSpec spec() {
		return this.locks.lockOf(this.name);
	}

	private ThreadEntries entry() {
		return new ThreadEntries(this.locks, this.owners).add(this.name);
	}

	private <E extends Exception> boolean enterInScope(LockRequest<E> request) throws E {
		return enter(request.in(this.scope, this.name, this.owners.acquired()::entered));
	}

	@Override
	public void lock() {
		LockScope limit = limit();
		if (!enterInScope(() -> this.locks.requestUninterruptibly(spec(), (limit != null) ? limit.maxWait() : null))) {
			throw requireNonNull(limit).timeout(this.name);
		}
	}

	@Override
	public void lockInterruptibly() throws InterruptedException {
		checkInterrupt();
		LockScope limit = limit();
		if (!enterInScope(() -> this.locks.request(spec(), (limit != null) ? limit.maxWait() : null))) {
			throw requireNonNull(limit).timeout(this.name);
		}
	}

	/** Returns the scope if it limits the calling thread's wait. */
	private @Nullable LockScope limit() {
		return (this.scope != null && this.scope.isInTransaction()) ? this.scope : null;
	}

	@Override
	public boolean tryLock() {
		return enterInScope(() -> this.locks.requestUninterruptibly(spec(), Duration.ZERO));
	}

	@Override
	public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
		checkInterrupt();
		return enterInScope(() -> {
			List<OwnedKey> acquired = this.locks.acquireInTime(List.of(spec()), Duration.ofNanos(unit.toNanos(time)));
			return acquired.isEmpty() ? null : acquired.getFirst();
		});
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
		return entry().leave() == null;
	}

	@Override
	public boolean expireAfter(@Nullable Duration time) {
		return this.owners.expireAfter(this.name, time);
	}

	@Override
	public ExpiringLock withoutScope() {
		return new ThreadBoundLock(this.locks, this.name, this.owners, null);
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

}
