package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;
import java.util.function.Supplier;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.internal.lease.LockScope;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.spring.boot.internal.support.LaggingCopies;

/** Applies the rules of {@code @KvLocked} to the methods of a {@link KvLocks} bean. */
final class TransactionScope implements LockScope {

	/** The default of the annotation. */
	static final Duration MAX_WAIT = Duration.ofSeconds(30);

	private final KvLocks locks;

	private final Duration maxWait;

	private final LaggingCopies copies;

	private final boolean allowEarlierReads;

	TransactionScope(KvLocks locks, Duration maxWait, LaggingCopies copies) {
		this(locks, maxWait, copies, false);
	}

	private TransactionScope(KvLocks locks, Duration maxWait, LaggingCopies copies, boolean allowEarlierReads) {
		this.locks = locks;
		this.maxWait = maxWait;
		this.copies = copies;
		this.allowEarlierReads = allowEarlierReads;
	}

	/** Applies this scope to the later requests of its locks. */
	void apply() {
		Accessor.LOCK_SCOPE.of(this.locks).accept(this);
	}

	@Override
	public LockScope allowingEarlierReads() {
		return new TransactionScope(this.locks, this.maxWait, this.copies, true);
	}

	@Override
	public boolean isInTransaction() {
		return Transactions.name() != null || Transactions.keepsLocks();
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
		if (!this.allowEarlierReads) {
			CurrentRows.refuseEarlierReads(name, null);
		}
		CurrentRows.beforeWait(name);
	}

	@Override
	public void afterWait(OwnedKey lock) {
		this.copies.catchUp(lock);
		CurrentRows.afterWait(lock);
	}

	@Override
	public void keep(Supplier<LockEntries> entry) {
		Transactions.keepUntilCompletion(entry);
	}

}
