package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.lease.AcquiredLocks;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks that threads hold through a {@link ThreadBoundLock}. When a thread
 * terminates, this class releases that thread's locks. No other thread can unlock them,
 * so their leases would otherwise be renewed as long as the process runs. A lock with a
 * time to live is the exception: it need not be unlocked, and its timer releases it.
 * Thread-safe.
 */
final class LockOwners {

	static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

	/** How many expired locks are kept, so that a late unlock can report the loss. */
	private static final int MAX_EXPIRED = 1_000;

	private static final Logger logger = LoggerFactory.getLogger(LockOwners.class);

	private final Map<Owner, ReentrantOwnership> locks = new ConcurrentHashMap<>();

	private final AtomicBoolean checkScheduled = new AtomicBoolean();

	private final AcquiredLocks acquired;

	private final KvTimer timer;

	LockOwners(KvTimer timer, AcquiredLocks acquired) {
		this.acquired = acquired;
		this.timer = timer;
	}

	AcquiredLocks acquired() {
		return this.acquired;
	}

	/** Returns the lock if the calling thread holds it. */
	@Nullable ReentrantOwnership get(String name) {
		return this.locks.get(self(name));
	}

	ReentrantOwnership require(String name) {
		ReentrantOwnership held = get(name);
		if (held == null) {
			throw new IllegalMonitorStateException("This thread does not hold the lock " + Text.quote(name));
		}
		return held;
	}

	/** Makes the first entry in a lock that the calling thread has acquired. */
	void enter(String name, OwnedKey acquired) {
		// The thread may still have a lock of that name that has expired.
		remove(name);
		put(name, new ReentrantOwnership(new Hold(acquired), 1, null));
	}

	/**
	 * Reenters a lock if the thread already holds it, and returns whether it did.
	 * Reentering clears the lock's time to live. If a lock with a time to live has
	 * expired or was lost, it is treated as released.
	 */
	boolean reenter(String name) {
		ReentrantOwnership held = get(name);
		if (held == null) {
			return false;
		}
		if (held.keep()) {
			put(name, new ReentrantOwnership(held.ownership(), held.times() + 1, null));
			return true;
		}
		if (held.expiry() == null) {
			throw new ConcurrentModificationException("The lock " + Text.quote(held.ownership().name())
					+ " was lost, and this thread has not released it yet");
		}
		return false;
	}

	/** Adds to the hold count of a lock, even if it is lost. */
	void count(String name, int change) {
		ReentrantOwnership held = require(name);
		put(name, new ReentrantOwnership(held.ownership(), held.times() + change, held.expiry()));
	}

	/** See {@link ThreadBoundLock#expireAfter}. */
	boolean expireAfter(String name, @Nullable Duration time) {
		ReentrantOwnership held = require(name);
		if (!held.keep()) {
			return false;
		}
		put(name, new ReentrantOwnership(held.ownership(), held.times(),
				(time != null) ? closeAfter(held.ownership(), time) : null));
		return true;
	}

	private CompletableFuture<Void> closeAfter(KvOwnership ownership, Duration time) {
		CompletableFuture<Void> expiry = new CompletableFuture<>();
		Runnable cancel = this.timer.schedule(() -> {
			if (expiry.complete(null)) {
				ownership.close();
			}
		}, time);
		Futures.onDone(expiry, (expired, cancelled) -> cancel.run());
		return expiry;
	}

	private void put(String name, ReentrantOwnership owned) {
		this.locks.put(self(name), owned);
		checkLater();
	}

	void remove(String name) {
		ReentrantOwnership removed = this.locks.remove(self(name));
		if (removed != null) {
			this.acquired.left(removed.ownership().key());
		}
	}

	/** The name under which a thread holds a read lock for its transaction. */
	static String readLock(String name) {
		return name + "\0read";
	}

	/**
	 * Releases a read lock that the calling thread has closed, but that its transaction
	 * keeps. The thread's request for the write lock would wait for it.
	 */
	void releaseUnusedReadLock(String name) {
		ReentrantOwnership held = get(readLock(name));
		if (held != null && held.ownership().isOnly() && held.ownership().isHeld()) {
			remove(readLock(name));
			if (held.ownership().closeLast()) {
				OwnedKey.releaseAndWait(List.of(held.ownership().key()));
			}
		}
	}

	/** Forgets the locks of the calling thread. */
	void removeAll() {
		this.locks.keySet().removeIf((owner) -> owner.thread().equals(Thread.currentThread()));
		this.acquired.clear();
	}

	private static Owner self(String name) {
		return new Owner(name, Thread.currentThread());
	}

	private void checkLater() {
		if (!this.locks.isEmpty() && this.checkScheduled.compareAndSet(false, true)) {
			this.timer.schedule(this::check, CHECK_INTERVAL);
		}
	}

	private void check() {
		this.checkScheduled.set(false);
		int expired = 0;
		for (Owner owner : List.copyOf(this.locks.keySet())) {
			// Check whether the thread is alive before reading the lock. If the thread
			// has terminated, this order guarantees that its last change is visible.
			boolean ended = !owner.thread().isAlive();
			ReentrantOwnership lock = this.locks.get(owner);
			if (lock == null) {
				continue;
			}
			if (ended || (lock.hasExpired() && ++expired > MAX_EXPIRED)) {
				this.locks.remove(owner, lock);
			}
			if (ended && lock.expiry() == null) {
				logger.warn("The lock {} is released, since its thread {} has ended without unlocking it",
						Text.quote(owner.name()), Text.quote(owner.thread().getName()));
				lock.ownership().close();
			}
		}
		checkLater();
	}

	private record Owner(String name, Thread thread) {
	}

	/**
	 * A lock that a thread holds.
	 *
	 * @param ownership the lock
	 * @param times the hold count, at least 1
	 * @param expiry completes when the lock has expired; cancelling it prevents the
	 * expiry. {@code null} if the lock has no time to live
	 */
	record ReentrantOwnership(Hold ownership, int times, @Nullable CompletableFuture<Void> expiry) {

		/** Stops the timer, and returns whether the lock is still held. */
		boolean keep() {
			return (this.expiry == null || this.expiry.cancel(false)) && this.ownership.isHeld();
		}

		/** Whether the lock had a time to live and is no longer held, for any reason. */
		boolean hasExpired() {
			return this.expiry != null && !this.ownership.isHeld();
		}

	}

}
