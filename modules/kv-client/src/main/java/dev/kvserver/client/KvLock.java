package dev.kvserver.client;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

import org.jspecify.annotations.Nullable;

/**
 * A lock of {@link KvLocks} that belongs to a thread. It has no state of its own: all
 * held locks are in a map, so names that are not in use need no memory.
 */
final class KvLock implements Lock {

	private final KvLocks locks;

	private final String name;

	private final Map<Owner, Owned> owned;

	KvLock(KvLocks locks, String name, Map<Owner, Owned> owned) {
		this.locks = locks;
		this.name = name;
		this.owned = owned;
	}

	/**
	 * A thread and a lock.
	 *
	 * @param name the name of the lock
	 * @param thread the thread
	 */
	record Owner(String name, Thread thread) {

	}

	/**
	 * A lock that a thread holds.
	 *
	 * @param hold the lock
	 * @param times how often it was acquired and not released, from 1
	 */
	record Owned(KvHold hold, int times) {

	}

	private Owner self() {
		return new Owner(this.name, Thread.currentThread());
	}

	/**
	 * Acquires the lock once more if the thread already holds it; returns whether it
	 * does.
	 */
	private boolean reenter() {
		Owned held = this.owned.get(self());
		if (held == null) {
			return false;
		}
		if (!held.hold().isHeld()) {
			throw new ConcurrentModificationException(
					"The lock '" + this.name + "' was lost, and this thread has not released it yet");
		}
		this.owned.put(self(), new Owned(held.hold(), held.times() + 1));
		return true;
	}

	private boolean own(@Nullable KvHold hold) {
		if (hold == null) {
			return false;
		}
		this.owned.put(self(), new Owned(hold, 1));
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
		return reenter() || own(this.locks.tryAcquire(this.name, Duration.ofNanos(unit.toNanos(time))));
	}

	@Override
	public void unlock() {
		Owned held = this.owned.get(self());
		if (held == null) {
			throw new IllegalMonitorStateException("This thread does not hold the lock '" + this.name + "'");
		}
		if (held.times() > 1) {
			this.owned.put(self(), new Owned(held.hold(), held.times() - 1));
			return;
		}
		this.owned.remove(self());
		boolean lost = !held.hold().isHeld();
		((Hold) held.hold()).release().join();
		if (lost) {
			throw new ConcurrentModificationException("The lock '" + this.name + "' was lost before it was released");
		}
	}

	@Override
	public Condition newCondition() {
		throw new UnsupportedOperationException("Distributed locks do not support conditions");
	}

	@Override
	public String toString() {
		return "KvLock[name=" + this.name + "]";
	}

}
