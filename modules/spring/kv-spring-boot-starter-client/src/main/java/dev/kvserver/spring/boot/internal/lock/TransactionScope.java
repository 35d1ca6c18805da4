package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.ExpiringLock;
import dev.kvserver.client.internal.lease.LockScope;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.spring.boot.internal.support.LaggingCopies;

/** Applies the rules of {@code @KvLocked} to the methods of a {@link KvLocks} bean. */
final class TransactionScope implements LockScope {

	/** The default of the annotation. */
	static final Duration MAX_WAIT = Duration.ofSeconds(30);

	private final KvLocks locks;

	private final Duration maxWait;

	private final LaggingCopies copies;

	TransactionScope(KvLocks locks, Duration maxWait, LaggingCopies copies) {
		this.locks = locks;
		this.maxWait = maxWait;
		this.copies = copies;
	}

	@Override
	public boolean isInTransaction() {
		return Transactions.isActive() || Transactions.keepsLocks();
	}

	@Override
	public Duration maxWait() {
		return this.maxWait;
	}

	@Override
	public RuntimeException timeout(String name) {
		return LockedCall.timeout(this.locks, name, this.maxWait);
	}

	@Override
	public void beforeWait(String name) {
		CurrentRows.beforeWait(name);
	}

	@Override
	public void afterWait(OwnedKey lock) {
		this.copies.catchUp();
		CurrentRows.afterWait(lock);
	}

	@Override
	public void keep(ExpiringLock lock) {
		Transactions.keepUntilCompletion(lock);
	}

}
