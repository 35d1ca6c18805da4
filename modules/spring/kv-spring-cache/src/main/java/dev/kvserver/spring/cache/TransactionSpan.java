package dev.kvserver.spring.cache;

/** What a put needs to know of its transaction, even after the end. Thread-safe. */
final class TransactionSpan {

	private final FeedPosition start;

	private final Author author = Author.current();

	private volatile boolean rolledBack;

	TransactionSpan(FeedPosition start) {
		this.start = start;
	}

	/** How old the rows can be that the transaction reads. */
	FeedPosition start() {
		return this.start;
	}

	Author author() {
		return this.author;
	}

	void rollBack() {
		this.rolledBack = true;
	}

	boolean isRolledBack() {
		return this.rolledBack;
	}

	/**
	 * Whether a change was made by this transaction, or by its thread before. What the
	 * thread changes while the transaction is suspended may be missing in its snapshot.
	 */
	boolean includes(Author other) {
		return other.thread() == this.author.thread() && other.time() <= this.author.time();
	}

	PutCondition condition() {
		return new PutCondition(this.start, this::includes, true);
	}

}
