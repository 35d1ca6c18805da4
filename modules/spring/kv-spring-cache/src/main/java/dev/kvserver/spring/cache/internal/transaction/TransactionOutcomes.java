package dev.kvserver.spring.cache.internal.transaction;

import dev.kvserver.spring.cache.internal.local.Author;

/**
 * The {@linkplain Author#now() times} at which a writing transaction last began, and at
 * which one was last rolled back, if only to a savepoint. Thread-safe.
 */
final class TransactionOutcomes {

	private volatile long began;

	private volatile long rolledBack;

	boolean beganAfter(long time) {
		return this.began > time;
	}

	boolean rolledBackAfter(long time) {
		return this.rolledBack > time;
	}

	/** Returns a snapshot with the later times of both. */
	TransactionOutcomes and(TransactionOutcomes other) {
		TransactionOutcomes both = new TransactionOutcomes();
		both.began = Math.max(this.began, other.began);
		both.rolledBack = Math.max(this.rolledBack, other.rolledBack);
		return both;
	}

	/** The lock keeps a thread from overwriting a later time with its own. */
	synchronized void begin() {
		this.began = Author.now();
	}

	synchronized void rollBack() {
		this.rolledBack = Author.now();
	}

}
