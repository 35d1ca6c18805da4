package dev.kvserver.client.internal.lease;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * Ties the locks that a thread waits for to that thread's database transactions, of which
 * this module knows nothing. That thread calls the methods that a scope implements.
 */
public interface LockScope {

	/** Whether the thread is in a transaction, or has a lock that a transaction keeps. */
	boolean isInTransaction();

	/** How long a thread {@link #isInTransaction() in a transaction} waits by default. */
	Duration maxWait();

	/** Returns the failure of a request that has waited for {@link #maxWait()}. */
	RuntimeException timeout(String name);

	/** Called before a request for a lock, which it can refuse with an exception. */
	void beforeWait(String name);

	/**
	 * Called when a lock was acquired. If it throws an exception, the lock is released.
	 */
	void afterWait(OwnedKey lock);

	/**
	 * Keeps a lock that the thread holds until its current transaction ends, if any.
	 * @param entry enters the lock once more
	 */
	void keep(Supplier<LockEntries> entry);

	/** Returns the same scope, which does not refuse a lock for what was read before. */
	LockScope allowingEarlierReads();

}
