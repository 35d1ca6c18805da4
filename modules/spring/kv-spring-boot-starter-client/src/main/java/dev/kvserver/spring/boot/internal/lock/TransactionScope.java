package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;
import java.util.function.Supplier;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.internal.lease.LockScope;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.spring.boot.internal.support.LockTimeouts;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;

/**
 * Applies the rules of {@code @KvLocked} to the methods of a {@link KvLocks} bean.
 * Without {@code spring-tx}, it only lets the caches catch up.
 */
final class TransactionScope implements LockScope {

	/** The default of the annotation. */
	static final Duration MAX_WAIT = Duration.ofSeconds(30);

	private final KvLocks locks;

	private final Duration maxWait;

	private final LockContext context;

	private final boolean allowEarlierReads;

	TransactionScope(KvLocks locks, Duration maxWait, LockContext context) {
		this(locks, maxWait, context, false);
	}

	private TransactionScope(KvLocks locks, Duration maxWait, LockContext context, boolean allowEarlierReads) {
		this.locks = locks;
		this.maxWait = maxWait;
		this.context = context;
		this.allowEarlierReads = allowEarlierReads;
	}

	/** Applies this scope to the later requests of its locks. */
	void apply() {
		Accessor.LOCK_SCOPE.of(this.locks).accept(this);
	}

	@Override
	public LockScope allowingEarlierReads() {
		return new TransactionScope(this.locks, this.maxWait, this.context, true);
	}

	@Override
	public boolean isInTransaction() {
		return LockedCall.TRANSACTIONS && (Transactions.name() != null || Transactions.keepsLocks());
	}

	@Override
	public Duration maxWait() {
		return this.maxWait;
	}

	@Override
	public RuntimeException timeout(String name) {
		return LockTimeouts.report(this.locks, name, this.maxWait, KvLockTimeoutException::new);
	}

	@Override
	public void beforeWait(String name) {
		if (LockedCall.TRANSACTIONS) {
			CurrentRows rows = new CurrentRows(this.context, name);
			if (!this.allowEarlierReads) {
				rows.refuseEarlierReads(null);
			}
			rows.beforeWait();
		}
	}

	@Override
	public void afterWait(OwnedKey lock) {
		this.context.afterWait(lock);
	}

	@Override
	public void keep(Supplier<LockEntries> entry) {
		if (LockedCall.TRANSACTIONS) {
			Transactions.keepUntilCompletion(entry);
		}
	}

}
