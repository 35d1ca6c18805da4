package dev.kvserver.spring.cache;

import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static java.util.Objects.requireNonNullElseGet;

/**
 * Follows Spring's thread-bound transactions for the caches of one manager. Only created
 * if {@code spring-tx} is on the class path. Thread-safe.
 * <p>
 * A transaction can read rows as they were when it began, long before it uses a cache.
 * Only its transaction manager can report that moment. If the manager is not a bean, the
 * first use of a cache stands in for it.
 */
@SuppressWarnings("ThreadLocalUsage") // the positions belong to the feed of one manager
final class CacheTransactions {

	private final ChangeFeed feed;

	private final ThreadLocal<@Nullable Transaction> current = new ThreadLocal<>();

	/** The start of a request that keeps one persistence context open. */
	private final ThreadLocal<@Nullable FeedPosition> requestStart = new ThreadLocal<>();

	/** The start of the last transaction, whose callbacks can still use its entities. */
	private final ThreadLocal<@Nullable FeedPosition> completedStart = new ThreadLocal<>();

	/** What this thread's request holds, or else its outermost writing transaction. */
	private final ThreadLocal<@Nullable HeldObjects> held = new ThreadLocal<>();

	/** The number of writing transactions that this thread has begun. */
	private final ThreadLocal<Long> writes = ThreadLocal.withInitial(() -> 0L);

	private volatile boolean hasReactiveManager;

	CacheTransactions(ChangeFeed feed) {
		this.feed = feed;
	}

	/** Registers with the transaction managers among the beans. */
	void listenTo(ListableBeanFactory beans) {
		for (PlatformTransactionManager manager : BeanFactoryUtils
			.beansOfTypeIncludingAncestors(beans, PlatformTransactionManager.class)
			.values()) {
			if (manager instanceof ConfigurableTransactionManager configurable) {
				// Other threads may be iterating over the present listeners.
				Collection<TransactionExecutionListener> listeners = new ArrayList<>(
						configurable.getTransactionExecutionListeners());
				listeners.add(new Listener());
				configurable.setTransactionExecutionListeners(listeners);
			}
		}
		if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, ReactiveTransactionManager.class).length > 0) {
			this.hasReactiveManager = true;
		}
	}

	/**
	 * Notes that this thread can keep objects from now on, across transactions.
	 * @param openInView whether it also keeps a persistence context
	 * @return ends the request, on the same thread
	 */
	Runnable beginRequest(boolean openInView) {
		FeedPosition outerStart = this.requestStart.get();
		HeldObjects outerObjects = this.held.get();
		if (openInView && outerStart == null) {
			this.requestStart.set(this.feed.position());
		}
		this.held.set(requireNonNullElseGet(outerObjects, HeldObjects::new));
		return () -> {
			this.requestStart.set(outerStart);
			this.held.set(outerObjects);
		};
	}

	/** Returns what a rollback on this thread would drop, if anything. */
	@Nullable HeldObjects held() {
		// Registers with a transaction whose manager is not a bean.
		transaction();
		return this.held.get();
	}

	/** Returns a number that grows whenever this thread begins a writing transaction. */
	long writes() {
		return this.writes.get();
	}

	/** Whether this thread is in a transaction, or in one of its callbacks. */
	boolean isActive() {
		return TransactionSynchronizationManager.isActualTransactionActive();
	}

	/** Whether an asynchronous method can run a transaction that no thread shows. */
	boolean hasReactiveManager() {
		return this.hasReactiveManager;
	}

	/** Returns a cache's part of this thread's transaction, if one is running. */
	@Nullable TransactionCache of(CoherentCache.Parts cache) {
		Transaction transaction = transaction();
		return (transaction != null && !transaction.ended) ? transaction.caches.computeIfAbsent(cache,
				(absent) -> new TransactionCache(cache, transaction.start, transaction.readOnly)) : null;
	}

	/**
	 * Returns how old the rows can be that this thread reads outside of a running
	 * transaction, or {@code null} if they are current.
	 */
	@Nullable FeedPosition readsSince() {
		Transaction transaction = this.current.get();
		if (transaction != null) {
			return transaction.start;
		}
		return TransactionSynchronizationManager.isActualTransactionActive() ? this.completedStart.get()
				: this.requestStart.get();
	}

	private @Nullable Transaction transaction() {
		if (!TransactionSynchronizationManager.isActualTransactionActive()
				|| !TransactionSynchronizationManager.isSynchronizationActive()) {
			return null;
		}
		Transaction transaction = this.current.get();
		if (transaction == null) {
			Integer isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
			boolean dirty = isolation != null && isolation == TransactionDefinition.ISOLATION_READ_UNCOMMITTED;
			transaction = new Transaction(
					dirty ? FeedPosition.UNKNOWN : requireNonNullElseGet(this.requestStart.get(), this.feed::position),
					!dirty && TransactionSynchronizationManager.isCurrentTransactionReadOnly());
			TransactionSynchronizationManager.registerSynchronization(transaction);
			this.current.set(transaction);
			if (!transaction.readOnly) {
				this.writes.set(writes() + 1);
				this.held.set(transaction.objects);
			}
		}
		return transaction;
	}

	/**
	 * A separate class, so that the outer one can be loaded without {@code spring-tx}.
	 */
	private final class Listener implements TransactionExecutionListener {

		/**
		 * Starts the feed before the transaction takes a connection that the store needs.
		 */
		@Override
		public void beforeBegin(TransactionExecution transaction) {
			CacheTransactions.this.feed.position();
		}

		@Override
		public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
			if (failure == null) {
				transaction();
			}
		}

	}

	/**
	 * Spring skips the remaining {@code afterCommit} callbacks if one throws. The caches
	 * therefore come first, and their failure is thrown by a separate callback that runs
	 * last. If it is registered during an {@code afterCommit} callback, a transaction
	 * only receives {@code afterCompletion}.
	 */
	private final class Transaction implements TransactionSynchronization {

		private final FeedPosition start;

		private final boolean readOnly;

		private final IdentityHashMap<CoherentCache.Parts, TransactionCache> caches = new IdentityHashMap<>();

		private final List<RuntimeException> failures = new ArrayList<>();

		private final @Nullable HeldObjects outerObjects = CacheTransactions.this.held.get();

		private final HeldObjects objects = requireNonNullElseGet(this.outerObjects, HeldObjects::new);

		private int rollbacksAtSuspension;

		private boolean ended;

		Transaction(FeedPosition start, boolean readOnly) {
			this.start = start;
			this.readOnly = readOnly;
		}

		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

		@Override
		public void suspend() {
			this.rollbacksAtSuspension = this.objects.rollbacks();
			CacheTransactions.this.current.remove();
		}

		@Override
		public void resume() {
			CacheTransactions.this.current.set(this);
			if (this.objects.rollbacks() != this.rollbacksAtSuspension) {
				this.caches.values().forEach(TransactionCache::dropValues);
			}
		}

		@Override
		public void savepointRollback(Object savepoint) {
			this.objects.rolledBack();
			this.caches.values().forEach(TransactionCache::rolledBackToSavepoint);
		}

		/** The application has registered its own callbacks by now. */
		@Override
		public void beforeCompletion() {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					throwFailure();
				}

			});
		}

		@Override
		public void afterCommit() {
			end(true);
		}

		@Override
		public void afterCompletion(int status) {
			CacheTransactions.this.current.remove();
			CacheTransactions.this.completedStart.set(this.start);
			CacheTransactions.this.held.set(this.outerObjects);
			if (status != STATUS_COMMITTED && !this.readOnly) {
				this.objects.rolledBack();
			}
			if (!this.ended) {
				end(status == STATUS_COMMITTED);
				throwFailure();
			}
		}

		private void end(boolean committed) {
			this.ended = true;
			this.caches.values().forEach((cache) -> cache.end(committed, this.failures::add));
		}

		private void throwFailure() {
			if (!this.failures.isEmpty()) {
				throw this.failures.get(0);
			}
		}

	}

}
