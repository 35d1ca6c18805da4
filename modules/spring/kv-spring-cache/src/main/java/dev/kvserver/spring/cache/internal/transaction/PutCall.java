package dev.kvserver.spring.cache.internal.transaction;

import dev.kvserver.spring.cache.internal.call.CacheCall;
import dev.kvserver.spring.cache.internal.call.NonBlockingThreads;
import dev.kvserver.spring.cache.internal.local.Author;
import dev.kvserver.spring.cache.internal.local.ChangeFeed;
import dev.kvserver.spring.cache.internal.local.FeedPosition;
import dev.kvserver.spring.cache.internal.local.PutCondition;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNullElseGet;

/**
 * One call of a method whose result is put. The method may run transactions and change
 * the cache itself, which decides whether that result can be published. Thread-safe,
 * since an asynchronous method can complete on another thread.
 */
public final class PutCall {

	private final Author caller = Author.current();

	private final boolean onEventLoop = NonBlockingThreads.isCurrent();

	private final boolean blocking;

	/** Whether the put has a condition even if the method runs no transaction. */
	private final boolean ordered;

	private final @Nullable CacheTransactions transactions;

	private final @Nullable TransactionOutcomes callersOutcomes;

	/** Whether a {@link CacheCall} follows the method, and not another interceptor. */
	private final boolean followed;

	private final FeedPosition start;

	public PutCall(ChangeFeed feed, @Nullable CacheTransactions transactions, boolean blocking, boolean ordered) {
		this.blocking = blocking;
		this.ordered = ordered;
		this.transactions = transactions;
		this.callersOutcomes = (transactions != null) ? transactions.outcomes() : null;
		this.followed = CacheCall.markAsPut();
		// An asynchronous method can run its transactions on any thread.
		if (transactions != null && !(this.followed && blocking)) {
			transactions.checkAllCommits();
		}
		FeedPosition oldestRows = (transactions != null && blocking) ? transactions.readsSince() : null;
		this.start = (ordered || transactions != null) ? requireNonNullElseGet(oldestRows, feed::position)
				: FeedPosition.UNKNOWN;
	}

	/** Whether the result may come from a transaction that was not committed. */
	public boolean mayBeUncommitted() {
		if (this.transactions == null) {
			return false;
		}
		// Only our interceptor keeps a method from running within a reactive transaction.
		return (!this.blocking && !this.followed && this.transactions.hasReactiveManager())
				|| outcomes().rolledBackAfter(this.caller.time());
	}

	private TransactionOutcomes outcomes() {
		if (this.transactions == null || this.callersOutcomes == null) {
			return new TransactionOutcomes();
		}
		TransactionOutcomes threads = this.callersOutcomes.and(this.transactions.outcomes());
		return this.blocking ? threads : threads.and(this.transactions.reactiveOutcomes());
	}

	/**
	 * Returns the condition of the put, if it has one.
	 * @param surrounding the transaction in which, or in whose callback, the call is made
	 */
	public @Nullable PutCondition condition(@Nullable TransactionSpan surrounding) {
		long begin = this.caller.time();
		if (surrounding != null) {
			long end = Author.now();
			return new PutCondition(surrounding.start(), (author) -> surrounding.includes(author)
					|| (author.thread() == this.caller.thread() && author.time() > begin && author.time() < end), true);
		}
		boolean ranTransaction = outcomes().beganAfter(begin);
		return (this.ordered || ranTransaction) ? new PutCondition(this.start, this::isOwn, ranTransaction) : null;
	}

	/**
	 * While an asynchronous method is pending, its event loop serves other callers. And
	 * its caller's earlier changes, which nobody waits for, can arrive after it has
	 * begun.
	 */
	private boolean isOwn(Author author) {
		boolean sameThread = author.thread() == this.caller.thread();
		return this.blocking ? sameThread : author.time() < this.caller.time() || (sameThread && !this.onEventLoop);
	}

}
