package dev.kvserver.spring.cache.internal.transaction;

import dev.kvserver.spring.cache.internal.local.Author;
import dev.kvserver.spring.cache.internal.local.FeedPosition;
import dev.kvserver.spring.cache.internal.local.PutCondition;

/** What a put needs to know of its transaction, even after the end. Thread-safe. */
public final class TransactionSpan {

	private final FeedPosition start;

	private final Author author = Author.current();

	private volatile boolean rolledBack;

	public TransactionSpan(FeedPosition start) {
		this.start = start;
	}

	/** How old the rows can be that the transaction reads. */
	public FeedPosition start() {
		return this.start;
	}

	public Author author() {
		return this.author;
	}

	void rollBack() {
		this.rolledBack = true;
	}

	public boolean isRolledBack() {
		return this.rolledBack;
	}

	/**
	 * Whether a change was made by this transaction, or by its thread before. What the
	 * thread changes while the transaction is suspended may be missing in its snapshot.
	 */
	boolean includes(Author other) {
		return other.thread() == this.author.thread() && other.time() <= this.author.time();
	}

	public PutCondition condition() {
		return new PutCondition(this.start, this::includes, true);
	}

}
