package dev.kvserver.spring.boot.lock;

import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

import com.google.common.collect.MapMaker;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.lease.ExpiringLock;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.Assert;

/**
 * A Spring Integration lock registry that provides the same locks as
 * {@link KvLocks#lock}. A failure to acquire a lock throws a
 * {@link CannotAcquireLockException}. Thread-safe.
 * <p>
 * A lock is renewed as long as its thread holds it. If the lock was last acquired or
 * renewed with a time to live, it expires after that time, even if its thread ends
 * earlier. In that case, it need not be unlocked. The locks of a process that has died
 * always expire after the time to live of the {@link KvLocks}.
 * <p>
 * The time to live of a nested call replaces that of the outer call, even after the
 * nested call is unlocked. Two keys name the same lock if their string forms are equal.
 * The characters {@code /} and {@code %} are escaped, so a key that has them names a
 * different lock than it does in {@link KvLocks}.
 */
public class KvLockRegistry implements ExpirableLockRegistry<DistributedLock>, RenewableLockRegistry<DistributedLock> {

	private final KvLocks locks;

	/** An entry stays while its lock is in use. */
	private final Map<String, RegistryLock> obtained = new MapMaker().weakValues().makeMap();

	private volatile boolean alwaysRenewed;

	/**
	 * Creates a registry without sending a request.
	 * @param locks the locks
	 */
	public KvLockRegistry(KvLocks locks) {
		this.locks = locks;
	}

	/**
	 * Returns a lock without acquiring it.
	 * @param lockKey the name of the lock: a string, a number or a UUID
	 * @return the same object for the same name
	 * @throws IllegalArgumentException for any other key, whose text could differ between
	 * instances
	 */
	@Override
	public DistributedLock obtain(Object lockKey) {
		return this.obtained.computeIfAbsent(name(lockKey), RegistryLock::new);
	}

	/** An empty key becomes "%", which escaping never produces for another key. */
	private static String name(Object lockKey) {
		Assert.isTrue(lockKey instanceof String || lockKey instanceof Number || lockKey instanceof UUID,
				() -> "The key of a lock must be a string, a number or a UUID, but is a "
						+ lockKey.getClass().getName());
		String text = lockKey.toString();
		return text.isEmpty() ? "%" : KeyNames.escape(text);
	}

	/** Has no effect, since the garbage collector removes unused locks. */
	@Override
	public void expireUnusedOlderThan(long age) {
	}

	@Override
	public void renewLock(Object lockKey) {
		renew(lockKey, null);
	}

	@Override
	public void renewLock(Object lockKey, Duration ttl) {
		renew(lockKey, ttl);
	}

	private void renew(Object lockKey, @Nullable Duration timeToLive) {
		if (!expireAfter(name(lockKey), timeToLive)) {
			throw new IllegalStateException(
					"The lock " + Text.quote(lockKey.toString()) + " cannot be renewed, since it was lost");
		}
	}

	private boolean expireAfter(String name, @Nullable Duration timeToLive) {
		return ((ExpiringLock) this.locks.lock(name)).expireAfter(this.alwaysRenewed ? null : timeToLive);
	}

	/**
	 * Enables automatic renewal for locks that are later acquired with a time to live.
	 * @param renewalTaskScheduler not used, since the client has its own timer
	 */
	@Override
	public void setRenewalTaskScheduler(TaskScheduler renewalTaskScheduler) {
		this.alwaysRenewed = true;
	}

	@FunctionalInterface
	private interface Attempt<E extends Exception> {

		boolean run() throws E;

	}

	private final class RegistryLock implements DistributedLock {

		private final String name;

		private final Lock lock;

		RegistryLock(String name) {
			this.name = name;
			this.lock = ((ExpiringLock) KvLockRegistry.this.locks.lock(name)).withoutScope();
		}

		private <E extends Exception> boolean acquire(@Nullable Duration timeToLive, Attempt<E> attempt) throws E {
			try {
				boolean acquired = attempt.run();
				if (acquired) {
					expireAfter(this.name, timeToLive);
				}
				return acquired;
			}
			catch (RuntimeException ex) {
				throw new CannotAcquireLockException("The lock " + Text.quote(this.name) + " cannot be acquired", ex);
			}
		}

		private boolean await() {
			this.lock.lock();
			return true;
		}

		@Override
		public void lock() {
			acquire(null, this::await);
		}

		@Override
		public void lock(Duration ttl) {
			acquire(ttl, this::await);
		}

		@Override
		public void lockInterruptibly() throws InterruptedException {
			acquire(null, () -> {
				this.lock.lockInterruptibly();
				return true;
			});
		}

		@Override
		public boolean tryLock() {
			return acquire(null, () -> this.lock.tryLock());
		}

		@Override
		public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
			return acquire(null, () -> this.lock.tryLock(time, unit));
		}

		@Override
		public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
			return acquire(ttl, () -> this.lock.tryLock(TimeUnit.NANOSECONDS.convert(waitTime), TimeUnit.NANOSECONDS));
		}

		@Override
		public void unlock() {
			this.lock.unlock();
		}

		@Override
		public Condition newCondition() {
			return this.lock.newCondition();
		}

		@Override
		public String toString() {
			return "RegistryLock[name=" + this.name + "]";
		}

	}

}
