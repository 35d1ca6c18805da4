package dev.kvserver.spring.boot.internal.lock;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.LongAdder;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.AcquiredLocks;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.spring.boot.internal.support.LaggingCopies;
import dev.kvserver.spring.boot.lock.KvLockLostException;

/** What all locks of an application context have in common. Thread-safe. */
public final class LockContext {

	private final Set<AcquiredLocks> acquired = new CopyOnWriteArraySet<>();

	private final List<LaggingCopies> copies = new CopyOnWriteArrayList<>();

	private final LongAdder refusals = new LongAdder();

	LockContext() {
	}

	/** Takes note of a bean if it provides locks, or has copies that must catch up. */
	void observe(Object bean) {
		// A mock has none.
		if (bean instanceof KvLocks && Accessor.ACQUIRED_LOCKS.of(bean) instanceof AcquiredLocks locks) {
			this.acquired.add(locks);
		}
		if (bean instanceof LaggingCopies lagging) {
			this.copies.add(lagging);
		}
	}

	/** Of several locks that a call acquires together, it passes the last. */
	void afterWait(OwnedKey lock) {
		this.copies.forEach((lagging) -> lagging.catchUp(lock));
		if (Entities.JPA) {
			EntityManagers.bypassCache();
		}
	}

	/** Called when a transaction or a request may have bound an entity manager. */
	void afterEntityManagerOpened() {
		if (Entities.JPA && this.acquired.stream().anyMatch(AcquiredLocks::holdsAny)) {
			EntityManagers.bypassCache();
		}
	}

	/** Throws a {@link KvLockLostException} if the thread has lost one of its locks. */
	void requireNoLoss() {
		for (AcquiredLocks locks : this.acquired) {
			String lost = locks.reportLoss();
			if (lost != null) {
				throw new KvLockLostException(lost, null);
			}
		}
	}

	void countRefusal() {
		this.refusals.increment();
	}

	/** Returns how many locks were refused because they were requested too late. */
	public long refusals() {
		return this.refusals.sum();
	}

}
